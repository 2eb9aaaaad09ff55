/// The web console. [ConsoleComponent] lists its routes: the static files in the resource directory
/// `web`, and the JSON that those files request. Queries, transactions and live queries go to the
/// HTTP API instead, so the console adds no way to run SQL.
///
/// The console has no thread. Each request runs on a virtual thread of the HTTP server.
@NullMarked
package dev.verdigris.console;

import org.jspecify.annotations.NullMarked;
