/// The authoritative DNS server: Consul's names for the catalog, and zones defined by SQL queries.
///
/// Start with [DnsFrontEnd]. `DnsServer` owns the sockets and passes each message to `Responder`,
/// which finds the `Zone` of the name and encodes its `Answer`. Queries never touch the database.
///
/// The thread `dns` owns the sockets, the responder and every published `RecordSet`. Each SQL zone
/// has a virtual thread that reads its live query and publishes new record sets. `Forwarder` and
/// `HostNameResolver` wait for the `Recursors` on virtual threads.
@NullMarked
package dev.verdigris.discovery.dns;

import org.jspecify.annotations.NullMarked;
