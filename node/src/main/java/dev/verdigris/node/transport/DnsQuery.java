package dev.verdigris.node.transport;

import dev.verdigris.net.FailureReason;
import io.netty.buffer.ByteBuf;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Performs the DNS queries that the JDK does not support. Uses UDP, and falls back to TCP for a
/// truncated response.
final class DnsQuery {
  /// The timeout of one query. Resolving a name may take several.
  static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  static final int QUERIES_MAX = 8;

  private static final int PRIORITY_AND_WEIGHT_BYTES = 4;

  /// The target of an SRV record.
  record SrvTarget(String host, int port) {}

  private DnsQuery() {}

  /// Queries only `server` for all A records, or for all AAAA records if `family` is an IPv6
  /// address. Blocks. Nothing is cached, because calls are minutes apart.
  ///
  /// @throws UnknownHostException if there are no records or the server does not respond
  static List<InetAddress> addresses(String host, InetSocketAddress server, InetAddress family)
      throws UnknownHostException {
    return resolve(
        host,
        server,
        List.of(),
        family instanceof Inet4Address
            ? ResolvedAddressTypes.IPV4_ONLY
            : ResolvedAddressTypes.IPV6_ONLY,
        resolver -> resolver.resolveAll(host));
  }

  /// Queries all SRV records of `service`. Priorities and weights are ignored, because a node
  /// contacts every peer that it finds. Blocks.
  ///
  /// @param server null for the system's DNS servers
  /// @throws UnknownHostException if there are no records or no server responds
  static List<SrvTarget> srvTargets(String service, @Nullable InetSocketAddress server)
      throws UnknownHostException {
    // The system's search domains belong to the system's servers.
    return srvTargets(service, server, server == null ? null : List.of());
  }

  /// @param searchDomains null for the system's
  static List<SrvTarget> srvTargets(
      String service, @Nullable InetSocketAddress server, @Nullable List<String> searchDomains)
      throws UnknownHostException {
    var question =
        new DefaultDnsQuestion(service, DnsRecordType.SRV) {
          // Netty appends a dot to the name, which makes it skip the search domains.
          @Override
          public String name() {
            return service;
          }
        };
    List<DnsRecord> records =
        resolve(
            service,
            server,
            searchDomains,
            ResolvedAddressTypes.IPV4_ONLY,
            resolver -> resolver.resolveAll(question));
    var targets = new ArrayList<SrvTarget>();
    for (DnsRecord answer : records) {
      if (answer instanceof DnsRawRecord srv && srv.type().equals(DnsRecordType.SRV)) {
        ByteBuf content = srv.content().skipBytes(PRIORITY_AND_WEIGHT_BYTES);
        int port = content.readUnsignedShort();
        String host = DefaultDnsRecordDecoder.decodeName(content);
        targets.add(
            new SrvTarget(host.substring(0, host.length() - 1), port)); // drop the trailing dot
      }
      ReferenceCountUtil.release(answer);
    }
    return targets;
  }

  private static <T> List<T> resolve(
      String name,
      @Nullable InetSocketAddress server,
      @Nullable List<String> searchDomains,
      ResolvedAddressTypes types,
      Function<DnsNameResolver, Future<List<T>>> query)
      throws UnknownHostException {
    IoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var builder =
        new DnsNameResolverBuilder(group.next())
            .datagramChannelType(NioDatagramChannel.class)
            .socketChannelType(NioSocketChannel.class)
            .nameServerProvider(
                server == null
                    ? DnsServerAddressStreamProviders.platformDefault()
                    : new SingletonDnsServerAddressStreamProvider(server))
            .hostsFileEntriesResolver((_, _) -> null)
            .resolvedAddressTypes(types)
            .queryTimeoutMillis(QUERY_TIMEOUT.toMillis())
            .maxQueriesPerResolve(QUERIES_MAX);
    if (searchDomains != null) {
      builder.searchDomains(searchDomains);
    }
    try (DnsNameResolver resolver = builder.build()) {
      Future<List<T>> answer = query.apply(resolver).awaitUninterruptibly();
      if (!answer.isSuccess()) {
        throw resolutionFailure(name, server, answer.cause());
      }
      return List.copyOf(answer.getNow());
    } finally {
      group.shutdownGracefully(0, QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private static UnknownHostException resolutionFailure(
      String name, @Nullable InetSocketAddress server, Throwable cause) {
    var unknown =
        new UnknownHostException(
            name
                + " could not be resolved by "
                + (server == null ? "the system resolver" : server)
                + ": "
                + FailureReason.of(cause));
    unknown.initCause(cause);
    return unknown;
  }
}
