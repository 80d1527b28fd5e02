package io.varve.web.forward;

import com.google.protobuf.ByteString;
import io.varve.cluster.peer.ForwardingService;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.ForwardResponse.Part;
import io.varve.cluster.proto.HttpCall;
import io.varve.cluster.proto.HttpHeader;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.security.ClientCertificate;
import io.varve.web.auth.ClientCertificateResolver;
import io.varve.web.calls.CallRequest;
import io.varve.web.calls.CallResponse;
import io.varve.web.calls.HeaderList;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Serves the data calls that followers send over the cluster port. The caller is authenticated
 * again, and the call has the same rights, limits and meters as a request of its own. Thread-safe.
 */
record ForwardedCallHandler(ForwardedCallFilters filters, ServletContext context)
    implements ForwardingService.Handler {
  private static final int PART_BYTES = 64 << 10;

  @Override
  public void serve(ForwardRequest forwarded, ForwardingService.Responder responder)
      throws IOException {
    var response =
        new CallResponse(
            PART_BYTES, (head, body, isLast) -> responder.send(part(head, body, isLast)));
    try {
      filters
          .chain()
          .doFilter(requestOf(forwarded.getHttp()), response, ForwardedCallHandler::refuse);
    } catch (ServletException | StoreException e) {
      throw new IOException(e);
    }
    response.getOutputStream().close();
  }

  private CallRequest requestOf(HttpCall call) {
    var headers = new HeaderList();
    call.getHeadersList().forEach(header -> headers.add(header.getName(), header.getValue()));
    var request =
        new CallRequest(
            context,
            call.getClientAddress(),
            call.getMethod(),
            call.getTarget(),
            headers,
            call.getBody().toByteArray());
    if (call.hasCertificateSubject()) {
      ClientCertificateResolver.setVerified(
          request,
          new ClientCertificate(
              call.getCertificateSubject(),
              Instant.ofEpochSecond(call.getCertificateExpirySeconds())));
    }
    return request;
  }

  private static ForwardResponse.Builder part(
      CallResponse.@Nullable Head head, byte[] body, boolean isLast) {
    ForwardResponse.Builder part =
        ForwardResponse.newBuilder()
            .setPart(isLast ? Part.LAST : Part.MORE)
            .setBody(ByteString.copyFrom(body));
    if (head != null) {
      part.setStatus(head.status());
      head.headers()
          .forEach(
              each ->
                  part.addHeaders(
                      HttpHeader.newBuilder().setName(each.name()).setValue(each.value())));
    }
    return part;
  }

  private static void refuse(ServletRequest request, ServletResponse response) {
    throw StoreErrors.unavailable(
        "The leader does not know this call. Install the same version of Varve on all nodes.");
  }
}
