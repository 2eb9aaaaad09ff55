/// Background work on a store: checkpoints, version log pruning, tombstone garbage collection
/// and vacuum. Start with [MaintenanceThread]. Classes are confined to the
/// maintenance thread unless documented otherwise. They scan on their own connections and submit
/// their changes to the writer.
@NullMarked
package dev.verdigris.store.maintenance;

import org.jspecify.annotations.NullMarked;
