/**
 * The filters that each request passes before its controller, and their order: cross-site
 * protection, timeouts, rate limits and draining. Start at {@code FilterConfiguration}.
 */
@NullMarked
package io.varve.web.filter;

import org.jspecify.annotations.NullMarked;
