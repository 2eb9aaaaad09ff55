package dev.verdigris.bench.accuracy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A reading of the kernel's counters of CPU time and traffic. Sources: proc_stat(5), proc_net(5).
///
/// @param machine the first line of `/proc/stat`
/// @param ownCpuNanos the CPU time of this process, which runs the instances and the DNS clients
record Counters(long nanos, String machine, long ownCpuNanos, List<OfHost> hosts) {
  private static final int ETHERNET_HEADER_BYTES = 14;

  record OfHost(long cpuNanos, long sentBytes) {}

  static Counters read(String bridge, List<Host> hosts) throws IOException {
    String devices = Files.readString(Path.of("/proc/net/dev"));
    var each = new ArrayList<OfHost>();
    for (Host host : hosts) {
      each.add(new OfHost(host.agentCpuTime().toNanos(), received(devices, bridge + host.number)));
    }
    return new Counters(
        System.nanoTime(),
        Files.readAllLines(Path.of("/proc/stat")).getFirst(),
        ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos(),
        each);
  }

  /// Returns the size of the IP packets that a host has sent to its port of the bridge.
  static long received(String devices, String port) {
    String[] fields = devices.substring(devices.indexOf(port + ":")).split("[: ]+", 4);
    return Long.parseLong(fields[1]) - ETHERNET_HEADER_BYTES * Long.parseLong(fields[2]);
  }

  /// Returns the [FleetReport#COLUMNS] of a phase. The scores are those of one service.
  List<Double> since(Counters before, Score score, Score lastSecond) {
    var row = new ArrayList<Double>();
    Stream.of(score.wrong(), score.missing(), score.dead(), lastSecond.wrong())
        .forEach(each -> row.add(each * FleetPlan.SERVICES));
    row.addAll(meanAndMedian(before, OfHost::sentBytes, 1e9));
    row.addAll(meanAndMedian(before, OfHost::cpuNanos, 100));
    row.add(100.0 * (ownCpuNanos - before.ownCpuNanos) / (nanos - before.nanos));
    double idle = ticks(4, 2) - before.ticks(4, 2); // with the time that waits for I/O
    row.add(100 * (1 - idle / (ticks(1, 8) - before.ticks(1, 8))));
    return row;
  }

  private long ticks(int firstField, int count) {
    return Stream.of(machine.split(" +", -1))
        .skip(firstField)
        .limit(count)
        .mapToLong(Long::parseLong)
        .sum();
  }

  private List<Double> meanAndMedian(
      Counters before, ToLongFunction<OfHost> counter, double scale) {
    double[] rates =
        IntStream.range(0, hosts.size())
            .mapToDouble(
                i -> counter.applyAsLong(hosts.get(i)) - counter.applyAsLong(before.hosts.get(i)))
            .map(increase -> increase * scale / (nanos - before.nanos))
            .sorted()
            .toArray();
    return List.of(Arrays.stream(rates).sum() / rates.length, rates[rates.length / 2]);
  }
}
