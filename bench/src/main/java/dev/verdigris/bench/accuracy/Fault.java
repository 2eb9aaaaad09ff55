package dev.verdigris.bench.accuracy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The faults, in the order in which they are injected.
public enum Fault {
  INSTANCE(Group.OUTAGES, "an instance fails and recovers"),
  RESTART(Group.OUTAGES, "the agent restarts"),
  AGENT_DEAD(Group.OUTAGES, "the agent is dead for 20 s"),
  PAUSE(Group.OUTAGES, "the agent pauses for 8 s"),
  LOSS(Group.OUTAGES, "30 % packet loss at one host for 25 s"),
  GOSSIP_PORT(Group.OUTAGES, "the gossip port is blocked for 20 s"),
  SERVICE_PORT(Group.OUTAGES, "the service port is blocked for 15 s"),
  HOST_DEAD(Group.OUTAGES, "a host dies; 20 s observed"),
  MAJORITY_DEAD(Group.OUTAGES, "three of five hosts die; 20 s observed"),
  PARTITION(Group.OUTAGES, "two hosts are partitioned for 20 s"),
  HANG(Group.PARTIAL, "a host hangs for 30 s; its kernel still accepts connections"),
  AGENT_DEAD_503(Group.PARTIAL, "the agent is dead, and its instance starts to answer 503"),
  ADDRESS_REUSED(Group.PARTIAL, "another application takes a dead pod's address and port"),
  UDP_BLOCKED_503(Group.PARTIAL, "UDP is blocked at a host, and its instance then answers 503"),
  ONE_WAY(Group.PARTIAL, "a host can send, but receives nothing, for 20 s"),
  TWO_UNREACHABLE(Group.PARTIAL, "a host cannot reach two of the other four for 20 s"),
  VM_PAUSE(Group.PARTIAL, "a virtual machine is paused for 20 s, and misses a failure"),
  TCP_INSTANCE(Group.TCP, "TCP check: an instance is dead for 15 s"),
  TCP_RESTART(Group.TCP, "TCP check: the agent restarts"),
  TCP_AGENT_DEAD(Group.TCP, "TCP check: the agent is dead for 20 s"),
  TCP_HOST_DEAD(Group.TCP, "TCP check: a host dies; 20 s observed"),
  TCP_HANG(Group.TCP, "TCP check: a host hangs for 30 s"),
  TTL_INSTANCE(Group.TTL, "TTL check: an instance is dead for 15 s"),
  TTL_RESTART(Group.TTL, "TTL check: the agent restarts"),
  TTL_AGENT_DEAD(Group.TTL, "TTL check: the agent is dead for 20 s"),
  TTL_HOST_DEAD(Group.TTL, "TTL check: a host dies; 20 s observed"),
  TTL_HANG(Group.TTL, "TTL check: a host hangs for 30 s"),
  SLOW_WRITE(Group.STORAGE, "an instance fails during a slow write"),
  FULL_DISK(Group.STORAGE, "two instances fail while a disk is full"),
  STALLED_DISK(Group.STORAGE, "two instances fail while a disk is stalled"),
  ROLLING_RESTART(Group.STARTS, "all five agents restart, one after another"),
  THROTTLED_RESTART(Group.STARTS, "the agent restarts, and runs 10 % of the time for 30 s"),
  SIMULTANEOUS_RESTART(Group.STARTS, "all five agents restart at once"),
  STAGGERED_RETURN(Group.STARTS, "all five agents stop, and return one by one"),
  NO_UDP(Group.NETWORK, "no UDP anywhere; one instance fails, and another restarts"),
  NO_UDP_AT_HOST(Group.NETWORK, "no UDP at one host, whose instance then restarts"),
  LINK_FLAPS(Group.NETWORK, "a link is down for 3 s and up for 4 s, five times");

  private static final Set<Fault> HOST_DEATHS =
      Set.of(HOST_DEAD, MAJORITY_DEAD, TCP_HOST_DEAD, TTL_HOST_DEAD);
  private static final Set<Fault> WITH_SECOND_VICTIM =
      Set.of(PARTITION, TWO_UNREACHABLE, VM_PAUSE, FULL_DISK, STALLED_DISK, NO_UDP);

  final Group group;
  final String title;

  Fault(Group group, String title) {
    this.group = group;
    this.title = title;
  }

  /// A row has no check, so the faults that test one kind of check do not apply to a table.
  boolean appliesTo(Product product) {
    return switch (product) {
      case VERDIGRIS, BASELINE -> true;
      case TABLE -> group.check == Check.HTTP && this != SERVICE_PORT;
      case CONSUL -> this != SLOW_WRITE;
    };
  }

  /// Injects the fault, repairs it and waits for right answers. The score includes that wait,
  /// except after the death of hosts or of a pod.
  Score measure(Testbed testbed) throws IOException, InterruptedException {
    testbed.useCheck(group.check);
    List<Host> victims = testbed.victimAnd(otherVictims());
    if (this == SERVICE_PORT) {
      testbed.probeRemotely(true);
    }
    long start = System.nanoTime();
    inject(testbed, victims);
    long end = System.nanoTime();
    if (HOST_DEATHS.contains(this)) {
      testbed.boot(victims);
      testbed.awaitRightAnswers();
    } else if (this == ADDRESS_REUSED) {
      testbed.victim().instance.respondWith(Instance.Status.OK);
      testbed.victim().startAgent();
      testbed.victim().setRunning(true);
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
    return WITH_SECOND_VICTIM.contains(this) ? 1 : 0;
  }

  private void inject(Testbed testbed, List<Host> victims)
      throws IOException, InterruptedException {
    Host victim = testbed.victim();
    switch (this) {
      case INSTANCE -> failInstances(victims, 5);
      case TCP_INSTANCE, TTL_INSTANCE -> failInstances(victims, 15);
      case RESTART, TCP_RESTART, TTL_RESTART -> {
        victim.stopAgent(Signal.TERM);
        victim.startAgent();
      }
      case AGENT_DEAD, TCP_AGENT_DEAD, TTL_AGENT_DEAD -> {
        victim.stopAgent(Signal.KILL);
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
      case HOST_DEAD, MAJORITY_DEAD, TCP_HOST_DEAD, TTL_HOST_DEAD -> {
        testbed.kill(victims);
        sleep(20);
      }
      case PARTITION -> {
        testbed.partition(victims);
        sleep(20);
      }
      case HANG, TCP_HANG, TTL_HANG -> {
        victim.hang();
        sleep(30);
        victim.resume();
      }
      case AGENT_DEAD_503 -> {
        victim.stopAgent(Signal.KILL);
        respondWith503Later(victim);
        victim.startAgent();
      }
      case ADDRESS_REUSED -> {
        victim.setRunning(false);
        victim.stopAgent(Signal.KILL);
        victim.instance.respondWith(Instance.Status.NOT_FOUND);
        sleep(30);
      }
      case UDP_BLOCKED_503 -> {
        testbed.dropAtVictim("ip protocol udp");
        respondWith503Later(victim);
      }
      case ONE_WAY -> {
        testbed.dropToVictim();
        sleep(20);
      }
      case TWO_UNREACHABLE -> {
        testbed.separateVictimFrom(victims.getLast());
        sleep(20);
      }
      case VM_PAUSE -> pauseMachine(testbed, victims.getLast().instance);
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
      case ROLLING_RESTART -> testbed.restartAgentsInTurn();
      case THROTTLED_RESTART -> {
        victim.stopAgent(Signal.TERM);
        victim.startAgent();
        victim.throttleAgent(Duration.ofSeconds(30));
      }
      case SIMULTANEOUS_RESTART -> testbed.restartAgentsAtOnce();
      case STAGGERED_RETURN -> testbed.stopAgentsAndStartInTurn(Duration.ofSeconds(5));
      case NO_UDP -> {
        testbed.dropUdp();
        sleep(10);
        victim.instance.stop();
        restartInstance(victims.getLast());
        victim.instance.start();
      }
      case NO_UDP_AT_HOST -> {
        testbed.dropAtVictim("ip protocol udp");
        sleep(10);
        restartInstance(victim);
      }
      case LINK_FLAPS -> flapLink(testbed);
    }
  }

  private static void respondWith503Later(Host host) throws InterruptedException {
    sleep(5);
    host.instance.respondWith(Instance.Status.UNAVAILABLE);
    sleep(25);
    host.instance.respondWith(Instance.Status.OK);
  }

  /// Leaves time to notice the return before the fault is repaired.
  private static void restartInstance(Host host) throws IOException, InterruptedException {
    failInstances(List.of(host), 5);
    sleep(20);
  }

  private static void flapLink(Testbed testbed) throws IOException, InterruptedException {
    for (int i = 0; i < 5; i++) {
      testbed.partition(List.of(testbed.victim()));
      sleep(3);
      testbed.repairNetwork();
      sleep(4);
    }
  }

  /// The kernel of a paused machine sends nothing either. `failing` stays down until the victim
  /// has noticed.
  private static void pauseMachine(Testbed testbed, Instance failing)
      throws IOException, InterruptedException {
    testbed.victim().hang();
    testbed.partition(List.of(testbed.victim()));
    sleep(10);
    failing.stop();
    sleep(10);
    testbed.repairNetwork();
    testbed.victim().resume();
    testbed.awaitRightAnswers();
    failing.start();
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
