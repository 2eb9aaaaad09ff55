package dev.verdigris.discovery.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// One ADS stream, with the messages and the method that are generated from Envoy's API.
final class AdsClient {
  private static final long TIMEOUT_SECONDS = 60;

  private final ClientCall<DiscoveryRequest, DiscoveryResponse> call;
  private final BlockingQueue<DiscoveryResponse> responses = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> status = new CompletableFuture<>();

  AdsClient(ManagedChannel channel) {
    call =
        channel.newCall(
            AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
            CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(DiscoveryResponse response) {
            responses.add(response);
          }

          @Override
          public void onClose(Status end, Metadata trailers) {
            status.complete(end);
          }
        },
        new Metadata());
  }

  static DiscoveryRequest.Builder request(Message type, String... names) {
    return DiscoveryRequest.newBuilder()
        .setTypeUrl(Any.pack(type).getTypeUrl())
        .addAllResourceNames(List.of(names));
  }

  AdsClient send(DiscoveryRequest.Builder request) {
    call.sendMessage(request.build());
    return this;
  }

  AdsClient subscribe(Message type, String... names) {
    return send(request(type, names));
  }

  /// Reads one response. Until this is called, flow control applies.
  DiscoveryResponse next() throws InterruptedException {
    call.request(1);
    return Objects.requireNonNull(
        responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), () -> "no response; " + status);
  }

  /// Reads one response, which must have resources of this type.
  <T extends Message> List<T> next(T type)
      throws InterruptedException, InvalidProtocolBufferException {
    DiscoveryResponse response = next();
    assertThat(response.getTypeUrl()).isEqualTo(Any.pack(type).getTypeUrl());
    var resources = new ArrayList<T>();
    for (Any resource : response.getResourcesList()) {
      resources.add(resource.unpackSameTypeAs(type));
    }
    return resources;
  }

  Status awaitEnd() {
    call.request(Integer.MAX_VALUE);
    return status.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  void cancel() {
    call.cancel("the test has finished", null);
  }
}
