package io.varve.spring;

/** The dependency of {@link Signups}, the guide's example of a listener. */
interface Mailer {
  void send(String address, String text);
}
