package dev.verdigris.discovery.model;

/// An instance as a row of a query defines it, without its node.
///
/// @param query the name of the query in `discovery.sql_services`
/// @param status what the row states
public record SqlInstance(String query, Service service, Status status) {}
