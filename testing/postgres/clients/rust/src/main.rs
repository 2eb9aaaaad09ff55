//! The cases of `../README.md` with tokio-postgres.

mod cases;
mod copying;
mod server;

use std::time::Duration;

const CASE_DURATION_MAX: Duration = Duration::from_secs(30);

/// Does all cases, and prints a line for each as soon as it has ended.
#[tokio::main(flavor = "current_thread")]
async fn main() {
    println!("version {}", version());
    for (name, run) in cases::all() {
        // A task of its own ends alone when it panics.
        let case = tokio::spawn(tokio::time::timeout(CASE_DURATION_MAX, run));
        let reason = match case.await {
            Ok(Ok(Ok(()))) => None,
            Ok(Ok(Err(error))) => Some(server::said(&*error)),
            Ok(Err(_)) => Some(format!("has not ended after {CASE_DURATION_MAX:?}")),
            Err(panicked) => Some(match panicked.into_panic().downcast::<String>() {
                Ok(message) => *message,
                Err(_) => "panicked".into(),
            }),
        };
        match reason {
            None => println!("ok {name}"),
            Some(text) => {
                let words: Vec<&str> = text.split_whitespace().collect();
                println!("failed {name}: {:.200}", words.join(" "));
            }
        }
    }
}

fn version() -> &'static str {
    let (_, pinned) = include_str!("../Cargo.toml")
        .split_once("tokio-postgres = { version = \"=")
        .expect("a pinned version");
    pinned.split('"').next().expect("an end of the version")
}
