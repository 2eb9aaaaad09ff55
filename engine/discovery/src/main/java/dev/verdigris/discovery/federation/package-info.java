/// What regions exchange for service discovery (`docs/design/regions.md#exporting-services`). A
/// gateway's [Exporter] offers a summary of each service, and all instances of those that another
/// region looks up. Each host's [Importer] loads them into one catalog per region, and records what
/// its lookups need.
///
/// One thread owns an exporter and an importer. The imported catalogs are thread-safe.
@NullMarked
package dev.verdigris.discovery.federation;

import org.jspecify.annotations.NullMarked;
