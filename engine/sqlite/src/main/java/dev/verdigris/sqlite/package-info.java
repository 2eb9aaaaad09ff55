/// A Java binding for SQLite built on the Foreign Function and Memory API: connections, statements
/// and user-defined functions. Start with `Connection.open`, then `Statement`. `SqliteLibrary`
/// describes how the native library is located. `Connection` is the public face of `StatementCompiler`,
/// `CallbackRegistry`, `DatabaseCopier`, `Executions`, `ConnectionErrors` and `ConnectionHandle`.
///
/// A `Connection` may be used by one platform thread at a time. Sources: sqlite.org/c3ref,
/// sqlite.org/loadext.html and `docs/design/store.md#the-sqlite-binding`.
@NullMarked
package dev.verdigris.sqlite;

import org.jspecify.annotations.NullMarked;
