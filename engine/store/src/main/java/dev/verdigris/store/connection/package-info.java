/// Opens and configures SQLite connections, and restricts the SQL that clients may run on them.
/// Start with [Connections], then [ClientSqlAuthorizer]. A connection and its authorizer are used
/// by one platform thread at a time.
@NullMarked
package dev.verdigris.store.connection;

import org.jspecify.annotations.NullMarked;
