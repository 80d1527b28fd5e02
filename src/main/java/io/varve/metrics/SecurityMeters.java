package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.security.AccessReloader;
import io.varve.security.CertificateMonitor;
import io.varve.security.IssuerMonitor;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Reports failed reloads of tokens, issuer keys and certificates, and when a certificate expires.
 */
public record SecurityMeters(
    AccessReloader tokens, IssuerMonitor issuers, CertificateMonitor certificates)
    implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    Map<String, BooleanSupplier> reloads =
        Map.of(
            "tokens", tokens::isFailing,
            "issuer_keys", issuers::isFailing,
            "certificates", certificates::isFailing);
    FunctionCounter.builder("varve.security.reload.failures", tokens, AccessReloader::failures)
        .description("Reloads of the token settings that failed")
        .register(registry);
    reloads.forEach(
        (type, isFailing) ->
            Gauge.builder("varve.security.reload.failing", () -> isFailing.getAsBoolean() ? 1 : 0)
                .tag("type", type)
                .description("1 if the last reload of this type failed")
                .register(registry));
    Gauge.builder("varve.certificate.expiry.timestamp", certificates::firstExpirySeconds)
        .baseUnit("seconds")
        .description(
            "Earliest expiry among the certificates that belong to private keys in"
                + " SSL bundles; 0 if there is none")
        .register(registry);
  }
}
