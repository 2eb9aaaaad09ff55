//! Subscribes with Corrosion's own client, and prints each event as a line of JSON.
//! The client resumes by itself, and fails if a change ID is skipped.

use std::{env, error::Error, time::Duration};

use corro_client::{CorrosionApiClient, sub::SubscriptionError};
use futures_util::StreamExt;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let [_, address, sql] = &env::args().collect::<Vec<String>>()[..] else {
        return Err("usage: subscriber ADDRESS SQL".into());
    };
    let client = CorrosionApiClient::new(address.parse()?)?;
    let mut events = client.subscribe(&sql.as_str().into(), false, None).await?;
    while let Some(event) = events.next().await {
        match event {
            // On a busy machine, a restart can outlast the client's ten attempts.
            Err(SubscriptionError::MaxRetryAttempts) => {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            other => println!("{}", serde_json::to_string(&other?)?),
        }
    }
    Err("the stream ended, after which the client does not resume".into())
}
