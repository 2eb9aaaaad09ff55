package dev.verdigris.client;

import java.net.URI;

/// Up to where a subscription was followed. A program that keeps it with what it made of the events
/// can go on there after a restart, for as long as the node keeps the subscription and its changes.
///
/// @param node which has given the ids; those of others mean something else
/// @param subscription its id there
/// @param changeId of the last change that was taken
public record Position(URI node, String subscription, long changeId) {}
