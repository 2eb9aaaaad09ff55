/// Parses SQL statements and their parameters from JSON request bodies, binds the parameters, and
/// maps SQL errors to HTTP status codes. Start with `StatementReader`.
///
/// Instances belong to one request and are not thread-safe.
@NullMarked
package dev.verdigris.http.statement;

import org.jspecify.annotations.NullMarked;
