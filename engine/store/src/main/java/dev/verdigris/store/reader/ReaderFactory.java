package dev.verdigris.store.reader;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.connection.Connections;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Opens the read connections of a store, each of which reports the corruption that it meets.
record ReaderFactory(Path file, Consumer<SqliteException> onCorruption) {
  Connection open(int cacheKib) {
    Connection connection = Connections.reader(file, cacheKib);
    connection.onCorruption(onCorruption);
    return connection;
  }
}
