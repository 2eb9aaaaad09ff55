package dev.verdigris.client;

import java.net.URI;

/// A point from which a subscription can be resumed. A program that stores the position together
/// with the state it derived from the events can resume after a restart, as long as the node still
/// retains the subscription and its changes.
///
/// @param node the node that assigned the IDs, which are not valid on other nodes
/// @param subscription the subscription ID on that node
/// @param changeId the ID of the last change that was consumed
public record Position(URI node, String subscription, long changeId) {}
