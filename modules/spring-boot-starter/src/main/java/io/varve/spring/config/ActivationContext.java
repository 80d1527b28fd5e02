package io.varve.spring.config;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Decides which documents of a multi-document value are active, by the same rules that Spring Boot
 * applies to a configuration file.
 *
 * @param profiles the active profiles; a later profile overrides an earlier profile
 */
record ActivationContext(List<String> profiles, CloudPlatform platform) {
  static final String PREFIX = "spring.config.activate.";

  static ActivationContext of(List<String> profiles, Binder settings) {
    CloudPlatform platform =
        Stream.of(CloudPlatform.values())
            .filter(each -> each.isEnforced(settings))
            .findFirst()
            .orElseGet(
                () ->
                    Objects.requireNonNullElse(
                        CloudPlatform.getActive(new StandardEnvironment()), CloudPlatform.NONE));
    return new ActivationContext(List.copyOf(profiles), platform);
  }

  boolean includes(PropertySource<?> document) {
    Binder binder = new Binder(Objects.requireNonNull(ConfigurationPropertySource.from(document)));
    String[] expressions =
        binder.bind(PREFIX + "on-profile", String[].class).orElseGet(() -> new String[0]);
    return (expressions.length == 0 || Profiles.of(expressions).matches(profiles::contains))
        && binder.bind(PREFIX + "on-cloud-platform", CloudPlatform.class).orElseGet(() -> platform)
            == platform;
  }
}
