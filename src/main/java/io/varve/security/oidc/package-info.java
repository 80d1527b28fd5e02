/** The calls to an OAuth 2 server or OpenID provider: its keys, and the sign-in of people. */
@NullMarked
package io.varve.security.oidc;

import org.jspecify.annotations.NullMarked;
