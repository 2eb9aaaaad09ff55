//! Rows of `place` through COPY.

use std::io::Cursor;
use std::pin::pin;

use futures_util::{SinkExt, TryStreamExt};
use tokio_postgres::Client;
use tokio_postgres::binary_copy::{BinaryCopyInWriter, BinaryCopyOutStream};
use tokio_postgres::types::Type;

use crate::server::Failure;

const TYPES: [Type; 3] = [Type::TEXT, Type::INT8, Type::INT8];

#[derive(Clone, Debug, PartialEq)]
pub struct Place {
    pub shelf: String,
    pub level: i64,
    pub item: Option<i64>,
}

/// The text format, byte for byte as PostgreSQL writes it.
pub fn text(places: &[Place]) -> String {
    lines(places, '\t', "\\N", |shelf| {
        shelf
            .replace('\\', "\\\\")
            .replace('\t', "\\t")
            .replace('\n', "\\n")
    })
}

/// CSV, byte for byte as PostgreSQL writes it.
pub fn csv(places: &[Place]) -> String {
    lines(places, ',', "", |shelf| {
        if shelf.is_empty() || shelf.contains(['"', ',', '\n', '\r']) {
            format!("\"{}\"", shelf.replace('"', "\"\""))
        } else {
            shelf.into()
        }
    })
}

fn lines(places: &[Place], between: char, null: &str, write: fn(&str) -> String) -> String {
    places
        .iter()
        .map(|Place { shelf, level, item }| {
            let item = item.map_or(null.into(), |item| item.to_string());
            format!("{}{between}{level}{between}{item}\n", write(shelf))
        })
        .collect()
}

pub async fn write(client: &Client, statement: &str, data: String) -> Result<(), Failure> {
    let mut sink = pin!(client.copy_in(statement).await?);
    sink.send(Cursor::new(data.into_bytes())).await?;
    sink.finish().await?;
    Ok(())
}

pub async fn read(client: &Client, statement: &str) -> Result<String, Failure> {
    let chunks: Vec<_> = client.copy_out(statement).await?.try_collect().await?;
    Ok(String::from_utf8(chunks.concat())?)
}

pub async fn write_binary(
    client: &Client,
    statement: &str,
    places: &[Place],
) -> Result<(), Failure> {
    let mut writer = pin!(BinaryCopyInWriter::new(
        client.copy_in(statement).await?,
        &TYPES
    ));
    for Place { shelf, level, item } in places {
        writer.as_mut().write(&[shelf, level, item]).await?;
    }
    writer.finish().await?;
    Ok(())
}

pub async fn read_binary(client: &Client, statement: &str) -> Result<Vec<Place>, Failure> {
    let rows = BinaryCopyOutStream::new(client.copy_out(statement).await?, &TYPES);
    let places = rows.map_ok(|row| Place {
        shelf: row.get(0),
        level: row.get(1),
        item: row.get(2),
    });
    Ok(places.try_collect().await?)
}
