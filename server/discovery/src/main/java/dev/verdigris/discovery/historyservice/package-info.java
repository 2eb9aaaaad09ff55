/// Stores the service history, and serves it on the admin socket and the HTTP API.
///
/// Start with [HistoryComponent]. Only the thread `discovery-history` uses the file.
@NullMarked
package dev.verdigris.discovery.historyservice;

import org.jspecify.annotations.NullMarked;
