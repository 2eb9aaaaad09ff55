package dev.verdigris.pki;

import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.ProtectedRecords;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Exchanges revocations with the other nodes through replicated records.
///
/// The records are only a carrier, and need not be trusted: one counts if the CA has signed it, a
/// node never forgets a revocation, and every node restores a record that was changed or deleted.
/// Not thread-safe.
final class RevocationExchange {
  static final String SPACE = "revocations";

  private final ProtectedRecords records;
  private final RevocationStore known;

  RevocationExchange(ProtectedRecords records, RevocationStore known) {
    this.records = records;
    this.known = known;
  }

  /// Stores the authentic revocations that this node did not know.
  void receive() throws TlsException {
    var received = new ArrayList<X509CRL>();
    records
        .read(SPACE)
        .forEach(
            (id, value) -> {
              if (!known.byNode().containsKey(id)) {
                authenticate(id, value).ifPresent(received::add);
              }
            });
    if (!received.isEmpty()) {
      known.add(received);
    }
  }

  /// Writes the known revocations that have no authentic record.
  void publish() throws GeneralSecurityException {
    Map<String, String> stored = records.read(SPACE);
    var missing = new HashMap<String, String>();
    for (var each : known.byNode().entrySet()) {
      String expected = Base64.getEncoder().encodeToString(each.getValue().getEncoded());
      String found = stored.getOrDefault(each.getKey(), "");
      if (!found.equals(expected) && authenticate(each.getKey(), found).isEmpty()) {
        missing.put(each.getKey(), expected);
      }
    }
    if (!missing.isEmpty()) {
      records.update(SPACE, all -> all.putAll(missing));
    }
  }

  private Optional<X509CRL> authenticate(String id, String value) {
    try {
      return value.isEmpty()
          ? Optional.empty()
          : known.authenticate(id, Base64.getDecoder().decode(value));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
