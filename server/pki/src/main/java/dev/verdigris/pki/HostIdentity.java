package dev.verdigris.pki;

import dev.verdigris.component.config.HostName;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What tells a host from a copy of its disk. The file has each component on a line.
///
/// @param machine a hash of `/etc/machine-id`, which is confidential; empty if there is none
public record HostIdentity(String hostName, String machine) {
  private static final Path MACHINE_ID = Path.of("/etc/machine-id");

  public static HostIdentity current() throws IOException {
    String id = Files.isReadable(MACHINE_ID) ? Files.readString(MACHINE_ID).strip() : "";
    return new HostIdentity(
        HostName.local(),
        id.isEmpty()
            ? ""
            : Digests.sha256(("verdigris host " + id).getBytes(StandardCharsets.UTF_8)));
  }

  /// Returns empty if the file is missing or unusable.
  public static Optional<HostIdentity> recordedIn(PkiFiles pki) {
    try {
      List<String> lines = TextFile.read(pki.host()).strip().lines().map(String::strip).toList();
      return lines.isEmpty()
          ? Optional.empty()
          : Optional.of(new HostIdentity(lines.getFirst(), lines.size() > 1 ? lines.get(1) : ""));
    } catch (TextFileException _) {
      return Optional.empty();
    }
  }

  /// Returns whether the file had to be written.
  public boolean recordIn(PkiFiles pki) throws TlsException {
    if (recordedIn(pki).filter(this::equals).isPresent()) {
      return false;
    }
    CertificateFiles.writeSecret(
        pki.host(), (hostName + "\n" + machine + "\n").getBytes(StandardCharsets.UTF_8));
    return true;
  }

  /// Returns whether this is another host than `recorded`. A host can be renamed, and it can get
  /// another address or machine ID, so it takes a new name and one of the others.
  public boolean isCopyOf(HostIdentity recorded, boolean hasOtherAddress) {
    boolean isOtherMachine =
        !machine.isEmpty() && !recorded.machine.isEmpty() && !machine.equals(recorded.machine);
    return !hostName.equalsIgnoreCase(recorded.hostName) && (hasOtherAddress || isOtherMachine);
  }
}
