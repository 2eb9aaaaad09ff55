/// The `doctor` command and its diagnostic rules. Each rule inspects the host or a response from
/// the node's admin socket, and returns findings with a suggested fix. Start with `HostChecks`,
/// `PeerChecks` and `DataChecks`.
///
/// The rules change nothing and can run on any thread. `docs/operations/troubleshooting.md`
/// describes the findings.
@NullMarked
package dev.verdigris.cli.doctor;

import org.jspecify.annotations.NullMarked;
