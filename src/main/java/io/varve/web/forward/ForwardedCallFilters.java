package io.varve.web.forward;

import jakarta.servlet.Filter;

/** The filters that a call passes which has come over the cluster port. */
public record ForwardedCallFilters(Filter chain) {}
