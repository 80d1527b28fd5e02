/**
 * The messages and stubs of etcd's v3 API, which the build generates from {@code src/main/proto}.
 */
@NullMarked
package io.varve.etcd.api;

import org.jspecify.annotations.NullMarked;
