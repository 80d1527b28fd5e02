package io.varve.spring.config;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The configuration that is imported from Varve.
 *
 * @param watch whether changes take effect as they are committed; otherwise only at a restart, or
 *     at a refresh by Spring Cloud
 */
@ConfigurationProperties(prefix = "varve.config", ignoreUnknownFields = false)
public record VarveConfigProperties(@DefaultValue("true") boolean watch) {}
