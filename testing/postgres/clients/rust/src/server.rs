//! Where the server is, by the environment.

use std::env::{var, var_os};
use std::error::Error;
use std::fs;
use std::sync::LazyLock;

use native_tls::{Certificate, TlsConnector};
use postgres_native_tls::MakeTlsConnector;
use tokio_postgres::Client;
use tokio_postgres::config::{Config, SslMode};

pub type Failure = Box<dyn Error + Send + Sync>;

pub async fn connect() -> Result<Client, Failure> {
    connect_as(&config()?).await
}

pub async fn connect_as(config: &Config) -> Result<Client, Failure> {
    let (client, connection) = config.connect(ENCRYPTION.clone()).await?;
    tokio::spawn(connection);
    Ok(client)
}

pub fn config() -> Result<Config, Failure> {
    let mut config = Config::new();
    config
        .host(var("PGHOST")?)
        .port(var("PGPORT")?.parse()?)
        .user(var("PGUSER")?)
        .password(var("PGPASSWORD")?)
        .dbname(var("PGDATABASE")?)
        .ssl_mode(match var("PGSSLMODE")?.as_str() {
            "disable" => SslMode::Disable,
            _ => SslMode::Require,
        });
    Ok(config)
}

/// Made once, as OpenSSL reads all authorities of the system for it.
pub static ENCRYPTION: LazyLock<MakeTlsConnector> = LazyLock::new(|| {
    let mut connector = TlsConnector::builder();
    if let Some(file) = var_os("PGSSLROOTCERT") {
        let authority = fs::read(file).expect("the authority in PGSSLROOTCERT");
        let authority = Certificate::from_pem(&authority).expect("a certificate in PEM");
        connector.add_root_certificate(authority);
    }
    MakeTlsConnector::new(connector.build().expect("OpenSSL"))
});

/// An error with what caused it, where tokio-postgres keeps what the server said.
pub fn said(error: &(dyn Error + 'static)) -> String {
    match error.source() {
        Some(cause) => format!("{error}: {}", said(cause)),
        None => error.to_string(),
    }
}
