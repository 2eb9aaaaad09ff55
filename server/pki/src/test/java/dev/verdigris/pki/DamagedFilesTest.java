package dev.verdigris.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.Enrollment.Membership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `pki` directory as a crash, an editor or the previous release can leave it.
class DamagedFilesTest {
  private Fleet fleet;
  private PkiFiles files;

  @BeforeEach
  void createCluster(@TempDir Path directory) throws Exception {
    fleet = new Fleet(directory);
    files = fleet.first.files;
  }

  @Test
  void damagedLedgerLineIsNamed() throws Exception {
    String intact = Files.readString(files.ledger());
    for (String line :
        new String[] {"token\tabc\tsoon\t1", "node\tweb\t1\t127.0.0.1\tzz", "other"}) {
      Files.writeString(files.ledger(), intact + line + "\n");
      assertThatThrownBy(() -> Ledger.read(files.ledger()))
          .hasMessageContaining("damaged in line 3");
    }
    Files.write(files.ledger(), new byte[] {-1, -1});
    assertThatThrownBy(() -> Ledger.read(files.ledger())).hasMessageContaining("cannot read");
  }

  @Test
  void ledgerThatAnEditorHasSavedKeepsItsContent() throws Exception {
    Ledger ledger = Ledger.read(files.ledger());
    String text = Files.readString(files.ledger()).replaceAll("\t*\n", "\r\n");
    Files.writeString(files.ledger(), "\ufeff" + text + "\r\n");
    assertThat(Ledger.read(files.ledger())).isEqualTo(ledger);
  }

  @Test
  void ledgerOfThePreviousReleaseGetsDefaults() throws Exception {
    Files.writeString(
        files.ledger(),
        "token\tabc\t2100-01-01T00:00:00Z\t3\n"
            + "node\tweb\t01\t127.0.0.1:9\tff\t2100-01-01T00:00:00Z\n");
    Ledger ledger = Ledger.read(files.ledger());
    assertThat(ledger.tokens())
        .singleElement()
        .matches(token -> token.usesLeft() == 3 && token.generation() == 1 && !token.replaces());
    assertThat(ledger.nodes())
        .singleElement()
        .matches(node -> node.serial().intValue() == 255 && node.signer() == null);
  }

  @Test
  void truncatedOrMissingFileIsNamedInsteadOfTakenAsEmpty() throws Exception {
    for (Path file : new Path[] {files.revocations(), files.authority()}) {
      String intact = Files.readString(file);
      Files.writeString(file, intact.substring(0, 100));
      assertThatThrownBy(() -> NodePki.open(files, fleet))
          .isInstanceOf(TlsException.class)
          .hasMessageContaining(file.toString());
      Files.delete(file);
      assertThatThrownBy(() -> NodePki.open(files, fleet)).hasMessageContaining(file.toString());
      Files.writeString(file, intact);
    }
  }

  @Test
  void keyOfAnotherCaIsNotUsedForSigning(@TempDir Path elsewhere) throws Exception {
    Files.write(
        files.authorityKey(), Files.readAllBytes(new Fleet(elsewhere).first.files.authorityKey()));
    SigningKeys keys = NodePki.open(files, fleet).keys();
    assertThat(keys.root()).isEmpty();
    assertThat(keys.issuer()).isPresent().isEqualTo(keys.intermediate());
  }

  @Test
  void membershipReflectsTheNodeCertificate() throws Exception {
    assertThat(Enrollment.membership(files)).isEqualTo(Membership.VALID);
    fleet.now = fleet.now.minus(Duration.ofDays(400));
    fleet.first.renewAt(fleet.first);
    assertThat(Enrollment.membership(files)).isEqualTo(Membership.EXPIRED);

    Credentials other = fleet.first.signer.issuer().authority().issueClient(fleet.now);
    CertificateFiles.writeChainAndKey(files.node(), other.chain(), other.key());
    assertThatThrownBy(() -> Enrollment.membership(files))
        .hasMessageContaining("was not created by");
    Files.delete(files.node());
    assertThat(Enrollment.membership(files)).isEqualTo(Membership.NONE);
  }
}
