package dev.verdigris.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Polls by hand: the scheduler is closed, so it runs nothing.
class CertificateReloaderTest {
  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private final Scheduler scheduler = new Scheduler();
  private final CertificateReloader reloader = new CertificateReloader(scheduler, "test.tls");
  private final List<X509Certificate> loaded = new ArrayList<>();
  @TempDir private Path directory;

  @BeforeEach
  void closeScheduler() {
    scheduler.close();
  }

  @Test
  void reloadsOnceCertificateAndKeyAreBothRenewed() throws Exception {
    X509Certificate first = issue("own");
    load("own");
    X509Certificate renewed = issue("new");

    replace("new.crt", "own.crt");
    pollUntilStable();
    assertThat(loaded).containsExactly(first);

    replace("new.key", "own.key");
    reloader.poll();
    assertThat(loaded).as("before the files are stable").containsExactly(first);
    pollUntilStable();
    assertThat(loaded).containsExactly(first, renewed);
  }

  @Test
  void keepsWatchingThePreviousFilesIfNewOnesCannotBeLoaded() throws Exception {
    X509Certificate first = issue("own");
    load("own");
    assertThatThrownBy(() -> load("missing")).isInstanceOf(TlsException.class);

    X509Certificate renewed = issue("own");
    pollUntilStable();
    assertThat(loaded).containsExactly(first, renewed);
  }

  @Test
  void retryLoadsUnchangedFilesOnce() throws Exception {
    X509Certificate first = issue("own");
    load("own");
    reloader.retry();
    pollUntilStable();
    assertThat(loaded).containsExactly(first, first);
  }

  @Test
  void loadsNothingAfterClose() throws Exception {
    X509Certificate first = issue("own");
    load("own");
    reloader.close();
    issue("own");
    pollUntilStable();
    load("own");
    assertThat(loaded).containsExactly(first);
  }

  private X509Certificate issue(String name) throws Exception {
    Credentials issued = authority.issueClient(Instant.now());
    issued.save(
        directory.resolve(name + ".crt"),
        directory.resolve(name + ".key"),
        CertificateFiles.Existing.REPLACE);
    return issued.certificate();
  }

  private void load(String name) throws Exception {
    var files = new KeyFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    reloader.load(
        List.of(files.certificate(), files.key()),
        () -> loaded.add(Credentials.load(files).certificate()));
  }

  private void replace(String source, String target) throws IOException {
    Files.move(
        directory.resolve(source), directory.resolve(target), StandardCopyOption.REPLACE_EXISTING);
  }

  private void pollUntilStable() {
    for (int i = 0; i < 3; i++) {
      reloader.poll();
    }
  }
}
