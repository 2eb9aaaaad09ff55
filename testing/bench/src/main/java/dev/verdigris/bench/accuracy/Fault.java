package dev.verdigris.bench.accuracy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The faults, in the order in which they are injected into one cluster.
public enum Fault {
  INSTANCE("an instance fails and recovers"),
  RESTART("the agent restarts"),
  AGENT_DEAD("the agent is dead for 20 s"),
  PAUSE("the agent pauses for 8 s"),
  LOSS("30 % packet loss at one host for 25 s"),
  GOSSIP_PORT("the gossip port is blocked for 20 s"),
  SERVICE_PORT("the service port is blocked for 15 s"),
  HOST_DEAD("a host dies; 20 s observed"),
  MAJORITY_DEAD("three of five hosts die; 20 s observed"),
  PARTITION("two hosts are partitioned for 20 s"),
  SLOW_WRITE("an instance fails during a slow write"),
  FULL_DISK("two instances fail while a disk is full"),
  STALLED_DISK("two instances fail while a disk is stalled");

  final String title;

  Fault(String title) {
    this.title = title;
  }

  /// Returns false for the storage faults, which are reported separately.
  boolean isInTotal() {
    return compareTo(SLOW_WRITE) < 0;
  }

  boolean appliesTo(Product product) {
    return this != SLOW_WRITE || product == Product.VERDIGRIS;
  }

  /// Injects the fault, repairs it and waits for right answers. The score includes that wait,
  /// except after the death of hosts.
  Score measure(Testbed testbed) throws IOException, InterruptedException {
    List<Host> victims = testbed.victimAnd(otherVictims());
    if (this == SERVICE_PORT) {
      testbed.probeRemotely(true);
    }
    long start = System.nanoTime();
    inject(testbed, victims);
    long end = System.nanoTime();
    if (this == HOST_DEAD || this == MAJORITY_DEAD) {
      testbed.boot(victims);
      testbed.awaitRightAnswers();
    } else {
      testbed.repairNetwork();
      testbed.awaitRightAnswers();
      end = System.nanoTime() - Sampler.TIMEOUT.toNanos();
    }
    if (this == SERVICE_PORT) {
      testbed.probeRemotely(false);
    }
    return testbed.score(start, end);
  }

  private int otherVictims() {
    if (this == MAJORITY_DEAD) {
      return 2;
    }
    return this == PARTITION || this == FULL_DISK || this == STALLED_DISK ? 1 : 0;
  }

  private void inject(Testbed testbed, List<Host> victims)
      throws IOException, InterruptedException {
    Host victim = testbed.victim();
    switch (this) {
      case INSTANCE -> failInstances(victims, 5);
      case RESTART -> {
        victim.stopAgent("TERM");
        victim.startAgent();
      }
      case AGENT_DEAD -> {
        victim.stopAgent("KILL");
        sleep(20);
        victim.startAgent();
      }
      case PAUSE -> {
        victim.pauseAgent();
        sleep(8);
        victim.resumeAgent();
      }
      case LOSS -> {
        testbed.dropAtVictim("numgen random mod 100 < 30");
        sleep(25);
      }
      case GOSSIP_PORT -> {
        int port = testbed.product.gossipPort;
        String transport = "meta l4proto {tcp, udp} th ";
        testbed.dropAtVictim(transport + "sport " + port, transport + "dport " + port);
        sleep(20);
      }
      case SERVICE_PORT -> {
        testbed.blockVictimInstance();
        sleep(15);
      }
      case HOST_DEAD, MAJORITY_DEAD -> {
        testbed.kill(victims);
        sleep(20);
      }
      case PARTITION -> {
        testbed.partition(victims);
        sleep(20);
      }
      case SLOW_WRITE -> {
        Process write = testbed.startSlowWrite(20);
        failInstances(victims, 15);
        if (!write.isAlive()) {
          throw victim.failed("the slow write ended early");
        }
        write.waitFor();
      }
      case FULL_DISK -> {
        testbed.fillDisk();
        failInstances(victims, 15);
        testbed.victimDisk.free();
      }
      case STALLED_DISK -> {
        testbed.victimDisk.freeze();
        failInstances(victims, 15);
        testbed.victimDisk.thaw();
      }
    }
  }

  private static void failInstances(List<Host> hosts, int seconds)
      throws IOException, InterruptedException {
    for (Host host : hosts) {
      host.instance.stop();
    }
    sleep(seconds);
    for (Host host : hosts) {
      host.instance.start();
    }
  }

  private static void sleep(int seconds) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(seconds));
  }
}
