package dev.verdigris.discovery.frontend;

import dev.verdigris.component.ComponentContext;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.queries.QueryStore;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.runtime.DefinitionFiles;

/// What a front end may use. Valid for the lifetime of one actor, and thread-safe.
public record DiscoveryContext(
    ComponentContext server,
    Catalog catalog,
    Registry registry,
    DefinitionFiles files,
    QueryStore queries) {}
