package io.varve.spring.config;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings for configuration that is imported from Varve.
 *
 * @param watch whether changes take effect as soon as they are committed. If false, changes take
 *     effect only after a restart, or after a refresh by Spring Cloud
 */
@ConfigurationProperties(prefix = "varve.config", ignoreUnknownFields = false)
public record VarveConfigProperties(@DefaultValue("true") boolean watch) {}
