package io.varve.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardRequest.KindCase;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.ForwardResponse.Part;
import io.varve.cluster.proto.HttpCall;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests both ends of the stream for forwarded calls, over a real connection. */
@Timeout(60)
final class ForwardingTest {
  private final ForwardingService service = new ForwardingService();
  private final Server server;
  private final ManagedChannel channel;
  private final ForwardingStream stream;

  ForwardingTest() throws IOException {
    var methods = ServerServiceDefinition.builder(PeerMethod.SERVICE);
    service.addTo(methods);
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(methods.build())
            .build()
            .start();
    channel = channelTo(server.getPort());
    stream = new ForwardingStream(channel, () -> {});
    service.serve(
        KindCase.ETCD,
        (request, response) ->
            response.send(ForwardResponse.newBuilder().setBody(request.getEtcd())));
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  private static ManagedChannel channelTo(int port) {
    return NettyChannelBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .usePlaintext()
        .directExecutor()
        .build();
  }

  private static ForwardRequest.Builder echo(String text) {
    return ForwardRequest.newBuilder().setEtcd(ByteString.copyFromUtf8(text));
  }

  private ForwardedCall startHttp() {
    return stream.start(ForwardRequest.newBuilder().setHttp(HttpCall.getDefaultInstance()));
  }

  private static String text(ForwardedCall call) {
    return call.part().join().getBody().toStringUtf8();
  }

  @Test
  void calls_getTheirOwnResponses() {
    List<String> texts = IntStream.range(0, 500).mapToObj(Integer::toString).toList();

    assertThat(texts.stream().map(text -> stream.start(echo(text))).toList())
        .extracting(ForwardingTest::text)
        .isEqualTo(texts);
  }

  @Test
  void responseThatIsNotRead_stops_andDelaysNoOtherCall() {
    var sentParts = new CompletableFuture<Integer>();
    service.serve(
        KindCase.HTTP,
        (_, response) -> {
          int sent = 0;
          try {
            for (; sent < 100; sent++) {
              response.send(ForwardResponse.newBuilder().setPart(Part.MORE).setStatus(sent));
            }
          } finally {
            sentParts.complete(sent);
          }
        });

    try (ForwardedCall slow = startHttp()) {
      assertThat(slow.part().join().getStatus()).isZero();
      slow.requestNext();
      assertThat(slow.part().join().getStatus()).isOne();
      assertThat(text(stream.start(echo("other")))).isEqualTo("other");
    }

    assertThat(sentParts.join()).isEqualTo(2);
    assertThat(stream.isRetired()).isFalse();
  }

  @Test
  void callWithoutAHandler_isNotExecuted() {
    assertThatThrownBy(startHttp().part()::join).hasCauseInstanceOf(ConnectException.class);
  }

  @Test
  void handlerThatFails_leavesTheOutcomeUnknown() {
    service.serve(
        KindCase.HTTP,
        (_, _) -> {
          throw new IOException("The test fails this call.");
        });

    assertThatThrownBy(startHttp().part()::join).hasCauseExactlyInstanceOf(IOException.class);
  }

  @Test
  void brokenConnection_leavesASentCallUnknown_andALaterCallNotSent() {
    var mayEnd = new CompletableFuture<Boolean>();
    service.serve(
        KindCase.HTTP,
        (_, _) -> {
          server.shutdownNow();
          var _ = mayEnd.join();
        });

    ForwardedCall sent = startHttp();

    assertThatThrownBy(sent.part()::join).hasCauseExactlyInstanceOf(IOException.class);
    assertThat(sent.withdraw()).isFalse();
    assertThatThrownBy(startHttp().part()::join).hasCauseInstanceOf(ConnectException.class);
    mayEnd.complete(true);
  }

  @Test
  void callToANodeThatHangs_canBeWithdrawn_andItsConnectionIsReplaced() throws IOException {
    try (var hanging = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ManagedChannel stuck = channelTo(hanging.getLocalPort());

      try (ForwardedCall call =
          new ForwardingStream(stuck, stuck::shutdownNow).start(echo("late"))) {
        assertThat(call.withdraw()).isTrue();
      }

      assertThat(stuck.isShutdown()).isTrue();
    }
  }
}
