package dev.verdigris.client;

import java.net.URI;
import org.jspecify.annotations.Nullable;

/// A transaction that a [Session] has committed.
///
/// @param result what the statements have done
/// @param node the node that committed it
/// @param position its position token; null if it changed no replicated row
/// @param replayed whether an earlier request with the same idempotency key had already committed it
public record Commit(
    TransactionResult result, URI node, @Nullable String position, boolean replayed) {}
