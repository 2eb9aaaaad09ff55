package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.LatencyTiers;
import dev.verdigris.discovery.queries.QueryIndex;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Turns the bytes of a query into the bytes of its response. Only one thread may use it.
final class Responder {
  private static final System.Logger LOG = Component.logger(Responder.class);

  /// The size limit of a UDP response to a client without EDNS (RFC 1035).
  private static final int PLAIN_UDP_BYTES_MAX = 512;

  private static final int TCP_BYTES_MAX = 65_535;

  /// The most CNAME records in a response. The client must continue a longer chain.
  private static final int ALIASES_MAX = 8;

  /// The most host names in SRV records whose addresses are looked up for one response.
  private static final int HOSTS_MAX = 32;

  /// The most queries that wait for another region. Further ones are answered from its summary.
  private static final int WAITING_MAX = 1024;

  private static final Answer.Failure NOT_READY =
      new Answer.Failure(
          Rcode.SERVFAIL,
          ExtendedErrorCodeOption.NOT_READY,
          "this node has not caught up with its cluster");
  private static final Answer.Failure INTERNAL_ERROR =
      new Answer.Failure(
          Rcode.SERVFAIL, ExtendedErrorCodeOption.OTHER, "internal error; see the node's log");
  private static final Answer.Failure UNSUPPORTED_CLASS =
      new Answer.Failure(
          Rcode.REFUSED, ExtendedErrorCodeOption.NOT_SUPPORTED, "only the class IN is supported");
  private static final Answer.Failure NO_TRANSFERS =
      new Answer.Failure(
          Rcode.REFUSED, ExtendedErrorCodeOption.NOT_SUPPORTED, "zone transfers are not supported");
  private static final Answer.Failure UNSUPPORTED_OPCODE =
      new Answer.Failure(
          Rcode.NOTIMP, ExtendedErrorCodeOption.NOT_SUPPORTED, "only queries are supported");

  private static final Answer.Failure UNLISTED_CLIENT =
      new Answer.Failure(
          Rcode.REFUSED,
          ExtendedErrorCodeOption.NOT_AUTHORITATIVE,
          "the name is outside this server's zones, and the client is not in"
              + " discovery.dns_forward_networks");
  private static final Answer.Failure RECURSION_NOT_DESIRED =
      new Answer.Failure(
          Rcode.REFUSED,
          ExtendedErrorCodeOption.NOT_AUTHORITATIVE,
          "the name is outside this server's zones, and the query does not request recursion");
  private static final Answer.Failure NOT_FORWARDED =
      new Answer.Failure(
          Rcode.SERVFAIL,
          ExtendedErrorCodeOption.NO_REACHABLE_AUTHORITY,
          "the recursors have failed, or too many queries wait for them");

  private static final Name ARPA = Name.fromConstantString("arpa.");

  private final Catalog catalog;
  private final CatalogZone catalogZone;
  private final List<Zone> mostSpecificFirst;
  private final boolean nearestFirst;
  private final int udpBytesMax;
  private final Recursors recursors;
  private final @Nullable HostNameResolver hostNames;
  private final @Nullable Forwarder forwarder;
  private final DnsStats stats;
  private final RandomGenerator random = new SplittableRandom();
  private boolean hasFailed;
  private int waiting;

  /// @param otherZones the zones besides that of the catalog
  Responder(
      Catalog catalog,
      Supplier<QueryIndex> queries,
      List<? extends Zone> otherZones,
      DnsConfig config,
      DnsStats stats) {
    this.catalog = catalog;
    this.catalogZone = new CatalogZone(catalog, queries, config);
    this.mostSpecificFirst =
        Stream.<Zone>concat(Stream.of(catalogZone), otherZones.stream())
            .sorted(Comparator.comparingInt(zone -> -zone.origin().labels()))
            .toList();
    this.nearestFirst = config.nearestFirst();
    this.udpBytesMax = config.udpBytesMax();
    this.recursors = new Recursors(config.recursors());
    this.hostNames = config.recursors().isEmpty() ? null : new HostNameResolver(recursors);
    this.forwarder =
        config.forwards() ? new Forwarder(recursors, config, Forwarder.Limits.DEFAULT) : null;
    this.stats = stats;
  }

  /// Returns the response to a message, or null if it must not be answered. The future is already
  /// complete unless it waits for a recursor or another region, and then may complete on another
  /// thread.
  ///
  /// @param thread runs tasks on the thread that uses this responder
  @Nullable CompletableFuture<byte[]> respond(
      byte[] message, Transport transport, InetAddress client, Executor thread) {
    Header header = header(message);
    // Answering a response could start an endless exchange with another server.
    if (header == null || header.getFlag(Flags.QR)) {
      stats.dropped.incrementAndGet();
      return null;
    }
    Query query = Query.parse(header, message);
    if (query == null) {
      return finish(
          new ResponseWriter(header, null, null, PLAIN_UDP_BYTES_MAX),
          header.getOpcode() == Opcode.QUERY ? Rcode.FORMERR : Rcode.NOTIMP);
    }
    var exchange = new Exchange(message, header, query, transport, client, thread);
    try {
      return exchange.respond();
    } catch (RuntimeException bug) {
      // A client could flood the log by repeating the query.
      LOG.log(hasFailed ? Level.DEBUG : Level.ERROR, "failed to answer a DNS query", bug);
      hasFailed = true;
      return exchange.fail(INTERNAL_ERROR);
    }
  }

  /// Returns the recursors, which the owner closes when it discards this responder. Thread-safe.
  Recursors recursors() {
    return recursors;
  }

  /// Returns whether any query has caused an internal error.
  boolean hasFailed() {
    return hasFailed;
  }

  private static @Nullable Header header(byte[] message) {
    try {
      return message.length < Header.LENGTH ? null : new Header(message);
    } catch (IOException _) {
      return null;
    }
  }

  private CompletableFuture<byte[]> finish(ResponseWriter response, int rcode) {
    stats.countResponse(rcode);
    if (response.isTruncated()) {
      stats.truncated.incrementAndGet();
    }
    return CompletableFuture.completedFuture(response.finish(rcode));
  }

  private @Nullable Zone zoneOf(Name name) {
    for (Zone zone : mostSpecificFirst) {
      if (name.subdomain(zone.origin())) {
        return zone;
      }
    }
    return null;
  }

  private Answer lookup(Zone zone, Name name, int type) {
    Answer answer = zone.lookup(name, type);
    if (answer instanceof Answer.NoSuchName && hasZoneBelow(name)) {
      return Answer.NO_DATA;
    }
    if (answer instanceof Answer.Failure || name.labels() != zone.origin().labels()) {
      return answer;
    }
    return switch (type) {
      case Type.SOA -> Answer.of(RecordSet.of(startOfAuthority(zone)));
      case Type.NS -> Answer.of(RecordSet.of(catalogZone.nameServer()));
      default -> answer;
    };
  }

  private boolean hasZoneBelow(Name name) {
    for (Zone zone : mostSpecificFirst) {
      if (zone.origin().subdomain(name)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the SOA record with Consul's values. Its minimum of 0 turns negative caching off.
  private static Rdata startOfAuthority(Zone zone) {
    Name origin = zone.origin();
    return Rdata.of(
        new SOARecord(
            origin,
            DClass.IN,
            0,
            Names.child("ns", origin),
            Names.child("hostmaster", origin),
            Instant.now().getEpochSecond() & 0xFFFF_FFFFL,
            3_600,
            600,
            86_400,
            0));
  }

  /// One query and its response.
  private final class Exchange {
    private final byte[] message;
    private final Transport transport;
    private final Header header;
    private final Record question;
    private final @Nullable OPTRecord edns;
    private final int bytesMax;
    private final boolean isPlainUdp;
    private final boolean offersRecursion;
    private boolean isNearestFirst = nearestFirst;

    /// Null once the query has waited for another region, which it does only once.
    private @Nullable Executor thread;

    private Exchange(
        byte[] message,
        Header header,
        Query query,
        Transport transport,
        InetAddress client,
        Executor thread) {
      this.offersRecursion = forwarder != null && forwarder.serves(client);
      this.thread = thread;
      this.message = message;
      this.transport = transport;
      this.header = header;
      this.question = query.question();
      this.edns = query.edns();
      this.isPlainUdp = transport == Transport.UDP && edns == null;
      if (transport == Transport.TCP) {
        bytesMax = TCP_BYTES_MAX;
      } else if (edns == null) {
        bytesMax = PLAIN_UDP_BYTES_MAX;
      } else {
        bytesMax = Math.clamp(edns.getPayloadSize(), PLAIN_UDP_BYTES_MAX, udpBytesMax);
      }
    }

    private CompletableFuture<byte[]> respond() {
      if (edns != null && edns.getVersion() != 0) {
        return finish(writer(Rcode.BADVERS, null), Rcode.BADVERS);
      } else if (header.getOpcode() != Opcode.QUERY) {
        return fail(UNSUPPORTED_OPCODE);
      } else if (question.getDClass() != DClass.IN && question.getDClass() != DClass.ANY) {
        return fail(UNSUPPORTED_CLASS);
      } else if (question.getType() == Type.AXFR || question.getType() == Type.IXFR) {
        return fail(NO_TRANSFERS);
      }
      Zone zone = zoneOf(question.getName());
      if (zone == null && !question.getName().subdomain(ARPA)) {
        return forwardOr(outsideZones());
      } else if (!catalog.isReady()) {
        return zone == null ? forwardOr(NOT_READY) : fail(NOT_READY);
      }
      return zone == null ? respondInReverse() : respondFrom(zone);
    }

    /// Returns the refusal for a name outside the zones, in case the query is not forwarded.
    private Answer.Failure outsideZones() {
      if (forwarder == null) {
        return Answer.NOT_AUTHORITATIVE;
      }
      return offersRecursion ? RECURSION_NOT_DESIRED : UNLISTED_CLIENT;
    }

    private CompletableFuture<byte[]> forwardOr(Answer.Failure refusal) {
      if (forwarder == null || !offersRecursion || !header.getFlag(Flags.RD)) {
        return fail(refusal);
      }
      return forwarder
          .forward(WireMessage.of(message), new Query(question, edns), transport)
          .thenApply(this::finishForwarded)
          .exceptionallyCompose(_ -> fail(NOT_FORWARDED));
    }

    /// May run on any thread.
    private byte[] finishForwarded(WireMessage response) {
      stats.countResponse(response.rcode());
      if (response.hasFlag(Flags.TC)) {
        stats.truncated.incrementAndGet();
      }
      return response.toBytes(header.getID());
    }

    private CompletableFuture<byte[]> respondInReverse() {
      Rdata pointer = catalogZone.pointer(question.getName());
      if (pointer == null) {
        return forwardOr(outsideZones());
      }
      ResponseWriter response = authoritativeWriter();
      if (question.getType() == Type.PTR || question.getType() == Type.ANY) {
        response.add(Section.ANSWER, question.getName(), catalogZone.ttlSeconds(), pointer);
      }
      return finish(response, Rcode.NOERROR);
    }

    /// Follows aliases as long as they stay within the zones of this server.
    private CompletableFuture<byte[]> respondFrom(Zone first) {
      ResponseWriter response = authoritativeWriter();
      var aliases = new ArrayList<Name>();
      Name name = question.getName();
      Zone zone = first;
      while (true) {
        Name owner = name;
        Answer found = lookup(zone, owner, question.getType());
        int ttl = found instanceof Answer.Timed timed ? timed.ttlSeconds() : zone.ttlSeconds();
        if (found instanceof Answer.Timed(var answer, _, boolean isNear, var arrival)) {
          isNearestFirst |= isNear;
          Executor resumer = thread;
          if (arrival != null && resumer != null && waiting < WAITING_MAX) {
            thread = null;
            waiting++;
            return arrival.thenComposeAsync(_ -> resume(first), resumer);
          }
          found = answer;
        }
        switch (found) {
          case Answer.Timed _ -> throw new IllegalStateException("an answer has two TTLs");
          case Answer.Records(var records) -> {
            return finishWith(response, owner, ttl, records);
          }
          case Answer.NoData() -> {
            return finishNegative(response, zone, Rcode.NOERROR);
          }
          case Answer.NoSuchName() -> {
            return finishNegative(response, zone, Rcode.NXDOMAIN);
          }
          case Answer.Failure failure -> {
            return fail(failure);
          }
          case Answer.Alias(var candidates) -> {
            Rdata alias = first(candidates);
            aliases.add(owner);
            Name target = alias.target();
            Zone next = target == null ? null : zoneOf(target);
            if (!response.add(Section.ANSWER, owner, ttl, alias) || target == null) {
              return finish(response, Rcode.NOERROR);
            } else if (next == null && hostNames != null && asksForAddresses()) {
              return hostNames
                  .addresses(target, question.getType())
                  .thenCompose(all -> finishWithAddresses(response, target, ttl, all));
            } else if (next == null
                || question.getType() == Type.CNAME
                || question.getType() == Type.ANY
                || aliases.contains(target)
                || aliases.size() == ALIASES_MAX) {
              return finish(response, Rcode.NOERROR);
            }
            name = target;
            zone = next;
          }
        }
      }
    }

    private CompletableFuture<byte[]> resume(Zone zone) {
      waiting--;
      return respondFrom(zone);
    }

    private boolean asksForAddresses() {
      return question.getType() == Type.A || question.getType() == Type.AAAA;
    }

    private CompletableFuture<byte[]> finishWith(
        ResponseWriter response, Name owner, int ttl, RecordSet records) {
      var hosts = new ArrayList<Name>(0);
      offer(
          records,
          record -> {
            boolean fits = response.add(Section.ANSWER, owner, ttl, record);
            Name target = hostNames == null || record.glue() != null ? null : record.target();
            if (fits && target != null && hosts.size() < HOSTS_MAX && zoneOf(target) == null) {
              hosts.add(target);
            }
            return fits;
          });
      if (hostNames == null || hosts.isEmpty()) {
        return finishAnswer(response);
      }
      var glued = CompletableFuture.completedFuture(response);
      for (Name host : hosts) {
        glued =
            glued.thenCombine(
                hostNames.addresses(host, Type.A),
                (same, found) -> {
                  found.forEach(address -> same.addGlue(host, ttl, address));
                  return same;
                });
      }
      return glued.thenCompose(this::finishAnswer);
    }

    /// May run on any thread.
    private CompletableFuture<byte[]> finishWithAddresses(
        ResponseWriter response, Name owner, int ttl, List<Rdata> addresses) {
      addresses.forEach(each -> response.add(Section.ANSWER, owner, ttl, each));
      return finishAnswer(response);
    }

    /// A client without EDNS gets the addresses that fit without the TC bit, as from Consul: dnsmasq
    /// removes all records from a truncated response, and musl before 1.2.4 cannot retry over TCP.
    private CompletableFuture<byte[]> finishAnswer(ResponseWriter response) {
      if (isPlainUdp && asksForAddresses() && response.hasAddress()) {
        response.clearTruncated();
      }
      return finish(response, Rcode.NOERROR);
    }

    private Rdata first(RecordSet records) {
      var first = new ArrayList<Rdata>(1);
      offer(records, record -> !first.add(record));
      return first.getFirst();
    }

    private int tierOf(Rdata record) {
      String node = record.node();
      return isNearestFirst && node != null
          ? LatencyTiers.of(catalog, node)
          : LatencyTiers.UNMEASURED;
    }

    private void offer(RecordSet records, Predicate<Rdata> sink) {
      records.offer(sink, this::tierOf, random, System.nanoTime());
    }

    private CompletableFuture<byte[]> finishNegative(
        ResponseWriter response, Zone zone, int rcode) {
      response.add(Section.AUTHORITY, zone.origin(), 0, startOfAuthority(zone));
      return finish(response, rcode);
    }

    private CompletableFuture<byte[]> fail(Answer.Failure failure) {
      var reason = new ExtendedErrorCodeOption(failure.extendedCode(), failure.reason());
      return finish(writer(failure.rcode(), reason), failure.rcode());
    }

    private ResponseWriter authoritativeWriter() {
      ResponseWriter response = writer(Rcode.NOERROR, null);
      response.setAuthoritative();
      return response;
    }

    private ResponseWriter writer(int rcode, @Nullable EDNSOption reason) {
      var response = new ResponseWriter(header, question, ownEdns(rcode, reason), bytesMax);
      if (offersRecursion) {
        response.setRecursionAvailable();
      }
      return response;
    }

    private @Nullable OPTRecord ownEdns(int rcode, @Nullable EDNSOption reason) {
      if (edns == null) {
        return null;
      }
      var options = new ArrayList<EDNSOption>();
      List<EDNSOption> subnets = edns.getOptions(EDNSOption.Code.CLIENT_SUBNET);
      if (!subnets.isEmpty() && subnets.getFirst() instanceof ClientSubnetOption subnet) {
        // Scope 0: the response is the same for every subnet (RFC 7871).
        options.add(new ClientSubnetOption(subnet.getSourcePrefixLength(), 0, subnet.getAddress()));
      }
      if (reason != null) {
        options.add(reason);
      }
      return new OPTRecord(udpBytesMax, rcode >> 4, 0, edns.getFlags() & ExtendedFlags.DO, options);
    }
  }
}
