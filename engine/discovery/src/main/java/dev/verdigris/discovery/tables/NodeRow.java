package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.model.Node;
import dev.verdigris.model.ActorId;
import org.jspecify.annotations.Nullable;

/// A row of `discovery_nodes`.
///
/// @param owner the actor that writes the node's rows; null for an external node
public record NodeRow(Node node, @Nullable ActorId owner) {}
