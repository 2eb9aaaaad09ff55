//! The cases, in the order of `../README.md`.

use std::env::var;
use std::fmt::Debug;
use std::pin::{Pin, pin};
use std::time::Duration;

use chrono::{DateTime, NaiveDate, NaiveDateTime, Utc};
use futures_util::future::try_join_all;
use rust_decimal::Decimal;
use serde_json::{Value, json};
use tokio_postgres::types::{FromSqlOwned, ToSql};
use tokio_postgres::{Client, SimpleQueryMessage};
use uuid::Uuid;

use crate::copying::{self, Place};
use crate::server::{ENCRYPTION, Failure, config, connect, connect_as, said};

const LONG_QUERY: &str = "WITH RECURSIVE n(i) AS
    (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000000) SELECT count(*) FROM n";
const INSERT_PLACE: &str = "INSERT INTO place (shelf, level) VALUES ($1, $2)";

type Outcome = Result<(), Failure>;
type Case = (&'static str, Pin<Box<dyn Future<Output = Outcome> + Send>>);

pub fn all() -> Vec<Case> {
    fn case(name: &'static str, run: impl Future<Output = Outcome> + Send + 'static) -> Case {
        (name, Box::pin(run))
    }
    vec![
        case("login", login()),
        case(
            "int8",
            keeps("int8_value", "bigint", [i64::MIN, i64::MAX, 0]),
        ),
        case(
            "float8",
            keeps("float8_value", "double precision", [0.1, f64::MIN, 5e-324]),
        ),
        case("bool", keeps("bool_value", "boolean", [true, false])),
        case("text", keeps("text_value", "text", texts())),
        case(
            "bytea",
            keeps("bytea_value", "bytea", [(0..=255u8).collect(), vec![]]),
        ),
        case("numeric", numeric()),
        case("timestamp", timestamp()),
        case("timestamptz", timestamptz()),
        case("date", date()),
        case("uuid", uuid()),
        case("json", json()),
        case("null", null()),
        case("counts", counts()),
        case("returning", returning()),
        case("upsert", upsert()),
        case("commit", commit()),
        case("failed", failed()),
        case("savepoint", savepoint()),
        case("errors", errors()),
        case("thousand", thousand()),
        case("batch", batch()),
        case("portions", portions()),
        case("cancel", cancel()),
        case("empty", empty()),
        case("several", several()),
        case("wrong-password", wrong_password()),
        case("wrong-database", wrong_database()),
        case("large", large()),
        case("copy-text", copy_lines("text", copying::text)),
        case("copy-csv", copy_lines("csv", copying::csv)),
        case("copy-binary", copy_binary()),
        case("catalog", catalog()),
    ]
}

async fn login() -> Outcome {
    let row = connect()
        .await?
        .query_one("SHOW server_version", &[])
        .await?;
    let version: String = row.get(0);
    assert!(
        version.starts_with(|first: char| first.is_ascii_digit()),
        "{version}"
    );
    Ok(())
}

/// Writes, reads and finds each value.
async fn keeps<T>(
    column: &'static str,
    sql_type: &'static str,
    values: impl IntoIterator<Item = T>,
) -> Outcome
where
    T: ToSql + FromSqlOwned + Debug + PartialEq + Sync,
{
    let client = connect().await?;
    for value in values {
        comes_back(&client, column, sql_type, &value).await?;
        let find = format!("SELECT id FROM sample WHERE {column} = $2 AND id = $1");
        let found: Vec<i64> = client.query_scalar(&find, &[&1i64, &value]).await?;
        assert_eq!(found, [1], "by {value:?}");
    }
    Ok(())
}

async fn comes_back<T>(client: &Client, column: &str, sql_type: &str, value: &T) -> Outcome
where
    T: ToSql + FromSqlOwned + Debug + PartialEq + Sync,
{
    client.execute("DELETE FROM sample", &[]).await?;
    let insert = format!("INSERT INTO sample (id, {column}) VALUES ($1, $2)");
    client.execute(&insert, &[&1i64, value]).await?;
    let select = format!("SELECT {column} FROM sample WHERE id = $1");
    assert_eq!(
        &client.query_one_scalar::<T, _>(&select, &[&1i64]).await?,
        value
    );
    let cast = format!("SELECT CAST($1 AS {sql_type})");
    assert_eq!(
        &client.query_one_scalar::<T, _>(&cast, &[value]).await?,
        value
    );
    Ok(())
}

fn texts() -> [String; 4] {
    [
        "😀 naïve",
        r#"it's "quoted" \ \n $1 ? %s :x"#,
        "a tab\tand\na line",
        "",
    ]
    .map(String::from)
}

async fn numeric() -> Outcome {
    let values = [Decimal::new(12345, 1), Decimal::new(-25, 2)];
    keeps("numeric_value", "numeric", values).await
}

async fn timestamp() -> Outcome {
    let values: [NaiveDateTime; 2] = [
        "2024-02-29T23:59:59.123456".parse()?,
        "1969-07-20T20:17:40".parse()?,
    ];
    keeps("timestamp_value", "timestamp", values).await
}

async fn timestamptz() -> Outcome {
    let value: DateTime<Utc> = "2024-02-29T23:59:59.123456+02:00".parse()?;
    keeps("timestamptz_value", "timestamptz", [value]).await
}

async fn date() -> Outcome {
    let values: [NaiveDate; 2] = ["2024-02-29".parse()?, "1969-07-20".parse()?];
    keeps("date_value", "date", values).await
}

async fn uuid() -> Outcome {
    let value: Uuid = "00112233-4455-6677-8899-aabbccddeeff".parse()?;
    keeps("uuid_value", "uuid", [value]).await
}

async fn json() -> Outcome {
    let client = connect().await?;
    let value = json!({"a": "it's 😀", "b": [1, 2.5, null, true]});
    comes_back(&client, "json_value", "json", &value).await?;
    let find = "SELECT id FROM sample WHERE json_value ->> 'a' = $2 AND id = $1";
    let found: Vec<i64> = client.query_scalar(find, &[&1i64, &"it's 😀"]).await?;
    assert_eq!(found, [1]);
    Ok(())
}

async fn null() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM sample", &[]).await?;
    let insert = "INSERT INTO sample (id, int8_value, float8_value, bool_value, text_value,
            bytea_value, numeric_value, timestamp_value, timestamptz_value, date_value, uuid_value,
            json_value)
        VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)";
    client
        .execute(
            insert,
            &[
                &1i64,
                &None::<i64>,
                &None::<f64>,
                &None::<bool>,
                &None::<String>,
                &None::<Vec<u8>>,
                &None::<Decimal>,
                &None::<NaiveDateTime>,
                &None::<DateTime<Utc>>,
                &None::<NaiveDate>,
                &None::<Uuid>,
                &None::<Value>,
            ],
        )
        .await?;
    let row = client
        .query_one("SELECT * FROM sample WHERE text_value IS NULL", &[])
        .await?;
    assert_eq!(row.get::<_, Option<i64>>(1), None);
    assert_eq!(row.get::<_, Option<f64>>(2), None);
    assert_eq!(row.get::<_, Option<bool>>(3), None);
    assert_eq!(row.get::<_, Option<String>>(4), None);
    assert_eq!(row.get::<_, Option<Vec<u8>>>(5), None);
    assert_eq!(row.get::<_, Option<Decimal>>(6), None);
    assert_eq!(row.get::<_, Option<NaiveDateTime>>(7), None);
    assert_eq!(row.get::<_, Option<DateTime<Utc>>>(8), None);
    assert_eq!(row.get::<_, Option<NaiveDate>>(9), None);
    assert_eq!(row.get::<_, Option<Uuid>>(10), None);
    assert_eq!(row.get::<_, Option<Value>>(11), None);
    Ok(())
}

async fn counts() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM place", &[]).await?;
    for (statement, count) in [
        (
            "INSERT INTO place (shelf, level) VALUES ('a', 1), ('a', 2), ('b', 1)",
            3,
        ),
        ("UPDATE place SET item = 5 WHERE shelf = 'a'", 2),
        ("DELETE FROM place WHERE shelf = 'b'", 1),
        ("DELETE FROM place WHERE shelf = 'b'", 0),
    ] {
        assert_eq!(client.execute(statement, &[]).await?, count, "{statement}");
    }
    Ok(())
}

async fn returning() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM item", &[]).await?;
    let insert = "INSERT INTO item (price) VALUES ($1) RETURNING id, name, stock";
    let first = client.query_one(insert, &[&1.5]).await?;
    let second = client.query_one(insert, &[&2.5]).await?;
    assert!(first.get::<_, i64>(0) > 0);
    assert_ne!(first.get::<_, i64>(0), second.get::<_, i64>(0));
    assert_eq!((first.get(1), first.get(2)), ("new", 7i64));
    Ok(())
}

async fn upsert() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM place", &[]).await?;
    let insert = "INSERT INTO place (shelf, level, item) VALUES ($1, $2, $3) ON CONFLICT";
    let update = format!("{insert} (shelf, level) DO UPDATE SET item = excluded.item");
    client.execute(&update, &[&"a", &1i64, &10i64]).await?;
    client.execute(&update, &[&"a", &1i64, &20i64]).await?;
    let nothing = format!("{insert} DO NOTHING");
    assert_eq!(client.execute(&nothing, &[&"a", &1i64, &30i64]).await?, 0);
    let items: Vec<i64> = client.query_scalar("SELECT item FROM place", &[]).await?;
    assert_eq!(items, [20]);
    Ok(())
}

async fn commit() -> Outcome {
    let (mut writer, reader) = (connect().await?, connect().await?);
    let levels = || reader.query_scalar::<i64, _>("SELECT level FROM place", &[]);
    writer.execute("DELETE FROM place", &[]).await?;

    let kept = writer.transaction().await?;
    kept.execute(INSERT_PLACE, &[&"a", &1i64]).await?;
    assert!(levels().await?.is_empty());
    kept.commit().await?;
    assert_eq!(levels().await?, [1]);

    let undone = writer.transaction().await?;
    undone.execute(INSERT_PLACE, &[&"a", &2i64]).await?;
    undone.rollback().await?;
    assert_eq!(levels().await?, [1]);
    Ok(())
}

async fn failed() -> Outcome {
    let mut client = connect().await?;
    client.execute("DELETE FROM place", &[]).await?;
    let transaction = client.transaction().await?;
    transaction.execute(INSERT_PLACE, &[&"a", &1i64]).await?;
    fails(
        "42P01",
        transaction.execute("SELECT * FROM missing", &[]).await,
    );
    fails("25P02", transaction.execute("SELECT 1", &[]).await);
    transaction.rollback().await?;
    assert!(shelves(&client).await?.is_empty());
    Ok(())
}

async fn savepoint() -> Outcome {
    let mut client = connect().await?;
    client.execute("DELETE FROM place", &[]).await?;
    let mut outer = client.transaction().await?;
    outer.execute(INSERT_PLACE, &[&"a", &1i64]).await?;
    let inner = outer.transaction().await?;
    inner.execute(INSERT_PLACE, &[&"lost", &1i64]).await?;
    fails("23505", inner.execute(INSERT_PLACE, &[&"a", &1i64]).await);
    inner.rollback().await?;
    outer.execute(INSERT_PLACE, &[&"b", &2i64]).await?;
    outer.commit().await?;
    assert_eq!(shelves(&client).await?, ["a", "b"]);
    Ok(())
}

async fn errors() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM place", &[]).await?;
    client.execute(INSERT_PLACE, &[&"a", &1i64]).await?;
    for (state, statement) in [
        ("23505", "INSERT INTO place (shelf, level) VALUES ('a', 1)"),
        ("23502", "INSERT INTO item (name) VALUES (NULL)"),
        ("42P01", "SELECT * FROM missing"),
        ("42601", "SELEC 1"),
    ] {
        fails(state, client.execute(statement, &[]).await);
        works(&client).await?;
    }
    Ok(())
}

async fn thousand() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM item", &[]).await?;
    for id in 0..10i64 {
        let insert = "INSERT INTO item (id, name) VALUES ($1, $2)";
        client
            .execute(insert, &[&id, &format!("name {id}")])
            .await?;
    }
    let select = client
        .prepare("SELECT name FROM item WHERE id = $1")
        .await?;
    for id in (0..1000i64).map(|i| i % 10) {
        let names: Vec<String> = client.query_scalar(&select, &[&id]).await?;
        assert_eq!(names, [format!("name {id}")]);
    }
    Ok(())
}

async fn batch() -> Outcome {
    let client = connect().await?;
    client.execute("DELETE FROM place", &[]).await?;
    let insert = client
        .prepare("INSERT INTO place (shelf, level, item) VALUES ('a', $1, $2)")
        .await?;
    let levels: Vec<i64> = (0..500).collect();
    let items: Vec<i64> = levels.iter().map(|level| 2 * level).collect();
    // What is awaited together is sent together.
    try_join_all(
        levels
            .iter()
            .zip(&items)
            .map(async |(level, item)| client.execute(&insert, &[level, item]).await),
    )
    .await?;
    let select = "SELECT item FROM place ORDER BY level";
    assert_eq!(client.query_scalar::<i64, _>(select, &[]).await?, items);
    Ok(())
}

async fn portions() -> Outcome {
    let mut client = connect().await?;
    client.execute("DELETE FROM item", &[]).await?;
    let values: Vec<String> = (0..10_000).map(|id| format!("({id}, 'name')")).collect();
    let insert = format!("INSERT INTO item (id, name) VALUES {}", values.join(", "));
    client.batch_execute(&insert).await?;
    let transaction = client.transaction().await?;
    let portal = transaction
        .bind("SELECT id FROM item ORDER BY id", &[])
        .await?;
    for portion in 0..100i64 {
        let rows = transaction.query_portal(&portal, 100).await?;
        let ids: Vec<i64> = rows.iter().map(|row| row.get(0)).collect();
        assert!(
            ids.iter().copied().eq(100 * portion..100 * (portion + 1)),
            "{ids:?}"
        );
    }
    assert!(transaction.query_portal(&portal, 100).await?.is_empty());
    Ok(())
}

async fn cancel() -> Outcome {
    let client = connect().await?;
    let token = client.cancel_token();
    let mut running = pin!(client.execute(LONG_QUERY, &[]));
    let ended = loop {
        tokio::select! {
            ended = &mut running => break ended,
            () = tokio::time::sleep(Duration::from_millis(100)) => {
                token.cancel_query(ENCRYPTION.clone()).await?;
            }
        }
    };
    fails("57014", ended);
    works(&client).await
}

async fn empty() -> Outcome {
    let client = connect().await?;
    client.execute("", &[]).await?;
    client.batch_execute("").await?;
    works(&client).await
}

async fn several() -> Outcome {
    let client = connect().await?;
    let messages = client.simple_query("SELECT 1; SELECT 2").await?;
    let rows = messages.iter().filter_map(|message| match message {
        SimpleQueryMessage::Row(row) => row.get(0),
        _ => None,
    });
    assert_eq!(rows.collect::<Vec<_>>(), ["1", "2"]);

    client.execute("DELETE FROM place", &[]).await?;
    let insert = "INSERT INTO place (shelf, level) VALUES ('a', 1)";
    fails(
        "23505",
        client.batch_execute(&format!("{insert}; {insert}")).await,
    );
    assert!(shelves(&client).await?.is_empty());
    Ok(())
}

async fn wrong_password() -> Outcome {
    let refusal = connect_as(config()?.password("wrong")).await;
    refuses("28P01", &var("PGUSER")?, refusal)
}

async fn wrong_database() -> Outcome {
    let refusal = connect_as(config()?.dbname("nowhere")).await;
    refuses("3D000", "nowhere", refusal)
}

async fn large() -> Outcome {
    let client = connect().await?;
    let text = "0123456789".repeat(500_000);
    client.execute("DELETE FROM sample", &[]).await?;
    let insert = "INSERT INTO sample (id, text_value) VALUES (1, $1)";
    client.execute(insert, &[&text]).await?;
    let read: String = client
        .query_one_scalar("SELECT text_value FROM sample", &[])
        .await?;
    assert!(
        read == text,
        "{} characters came back, or others",
        read.len()
    );
    Ok(())
}

async fn copy_lines(format: &'static str, write: fn(&[Place]) -> String) -> Outcome {
    let client = connect().await?;
    let (places, from, to) = (places(), copy_from(format), copy_to(format));
    client.execute("DELETE FROM place", &[]).await?;
    copying::write(&client, &from, write(&places)).await?;
    are_there(&client, &places).await?;
    assert_eq!(copying::read(&client, &to).await?, write(&places));
    Ok(())
}

async fn copy_binary() -> Outcome {
    let client = connect().await?;
    let places = places();
    client.execute("DELETE FROM place", &[]).await?;
    copying::write_binary(&client, &copy_from("binary"), &places).await?;
    are_there(&client, &places).await?;
    assert_eq!(
        copying::read_binary(&client, &copy_to("binary")).await?,
        places
    );
    Ok(())
}

fn places() -> Vec<Place> {
    let special = ["tab\tline\n\"quoted\" it's \\ \\n", "", "null"];
    (0..1000)
        .map(|level| Place {
            shelf: match special.get(level as usize) {
                Some(text) => text.to_string(),
                None => format!("shelf {level}"),
            },
            level,
            item: (level % 3 != 0).then_some(level),
        })
        .collect()
}

fn copy_from(format: &str) -> String {
    format!("COPY place (shelf, level, item) FROM STDIN (FORMAT {format})")
}

fn copy_to(format: &str) -> String {
    let ordered = "SELECT shelf, level, item FROM place ORDER BY level";
    format!("COPY ({ordered}) TO STDOUT (FORMAT {format})")
}

async fn are_there(client: &Client, places: &[Place]) -> Outcome {
    let select = "SELECT shelf, level, item FROM place ORDER BY level";
    let rows = client.query(select, &[]).await?;
    let found = rows.iter().map(|row| Place {
        shelf: row.get(0),
        level: row.get(1),
        item: row.get(2),
    });
    assert_eq!(found.collect::<Vec<_>>(), places);
    Ok(())
}

async fn catalog() -> Outcome {
    let client = connect().await?;
    for (query, expected) in [
        (
            "SELECT CAST(table_name AS text) FROM information_schema.tables
                WHERE table_schema = current_schema() AND table_type = 'BASE TABLE'
                ORDER BY table_name",
            &["item", "place", "sample"][..],
        ),
        (
            "SELECT column_name || ' ' || data_type || ' ' || is_nullable
                FROM information_schema.columns
                WHERE table_schema = current_schema() AND table_name = 'item'
                ORDER BY ordinal_position",
            &[
                "id bigint NO",
                "name text NO",
                "price double precision YES",
                "stock bigint NO",
                "image bytea YES",
            ],
        ),
        (
            "SELECT c.constraint_name || ' ' || k.column_name
                FROM information_schema.table_constraints c
                JOIN information_schema.key_column_usage k
                    ON k.constraint_schema = c.constraint_schema
                    AND k.constraint_name = c.constraint_name
                WHERE c.constraint_type = 'PRIMARY KEY' AND c.table_name = 'place'
                ORDER BY k.ordinal_position",
            &["place_pkey shelf", "place_pkey level"],
        ),
        (
            "SELECT CAST(a.attname AS text) FROM pg_index x
                JOIN pg_class i ON i.oid = x.indexrelid
                JOIN pg_attribute a ON a.attrelid = x.indrelid AND a.attnum = ANY (x.indkey)
                WHERE x.indrelid = 'item'::regclass AND i.relname = 'item_name'
                    AND NOT x.indisunique",
            &["name"],
        ),
    ] {
        assert_eq!(
            client.query_scalar::<String, _>(query, &[]).await?,
            expected
        );
    }
    Ok(())
}

async fn shelves(client: &Client) -> Result<Vec<String>, tokio_postgres::Error> {
    client
        .query_scalar("SELECT shelf FROM place ORDER BY level", &[])
        .await
}

async fn works(client: &Client) -> Outcome {
    let cast = "SELECT CAST($1 AS text)";
    let said: String = client.query_one_scalar(cast, &[&"still here"]).await?;
    assert_eq!(said, "still here");
    Ok(())
}

/// The statement failed with this SQLSTATE.
fn fails<T: Debug>(state: &str, result: Result<T, tokio_postgres::Error>) {
    let error = result.expect_err("an error");
    let code = error.code().map(|code| code.code());
    assert_eq!(code, Some(state), "{}", said(&error));
}

/// The login failed with this SQLSTATE, in a sentence with this name.
fn refuses(state: &str, name: &str, result: Result<Client, Failure>) -> Outcome {
    let error = *result
        .expect_err("an error")
        .downcast::<tokio_postgres::Error>()?;
    let sentence = said(&error);
    fails(state, Err::<(), _>(error));
    assert!(sentence.contains(name), "{sentence}");
    Ok(())
}
