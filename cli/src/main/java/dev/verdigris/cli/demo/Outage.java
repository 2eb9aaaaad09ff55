package dev.verdigris.cli.demo;

import java.time.Duration;

/// Describes what a node missed while it was down, and how long it took to recover.
///
/// @param node the node's name
/// @param missed the writes on the other nodes during the outage
/// @param versions the number of versions that the node had to fetch, across all actors
/// @param start the time from starting its process until it served requests
/// @param catchUp the further time until it had all versions
record Outage(String node, WriteStats missed, long versions, Duration start, Duration catchUp) {}
