package io.varve.cli;

import io.varve.cli.output.AccessViews;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.client.admin.AccessInfo;
import io.varve.client.admin.CallerInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that sign a person in, and show who may do what. */
final class AccessCommands {
  private AccessCommands() {}

  @Command(name = "login", description = "Signs you in through a browser.")
  static void login(
      @Mixin CommandContext context,
      @Option(
              names = "--browser",
              description = "Use a browser on this machine, if the provider blocks device codes.")
          boolean onThisMachine)
      throws InterruptedException {
    if (context.connection().hasCredentials()) {
      throw CommandException.usage(
          "A token or a certificate is set, which would be used instead of the sign-in. Unset"
              + " VARVE_TOKEN and VARVE_CERT, or remove the options.");
    }
    if (onThisMachine) {
      context.connection().login().signInOnThisMachine(context::tell);
    } else {
      context.connection().login().signIn(context::tell);
    }
    whoami(context);
  }

  @Command(name = "logout", description = "Ends your sign-in to this server.")
  static void logout(@Mixin CommandContext context) {
    context.tell(
        context.connection().login().signOut()
            ? "Signed out."
            : "You are not signed in to this server.");
  }

  @Command(name = "whoami", description = "Shows your name, your groups and your rights.")
  static void whoami(@Mixin CommandContext context) {
    CallerInfo caller = context.clientForOneRead().admin().caller();
    context.printer().one(AccessViews.caller(caller));
    if (caller.rights().read().isEmpty() && caller.rights().service().isEmpty()) {
      context.tell(
          "No grant names you or one of your groups. Show this output to the operator of the"
              + " server.");
    }
  }

  @Command(
      name = "access",
      description = "Lists who has access: the grants and the tokens.",
      footer = "Exits with 3 if the node's settings files have a mistake.")
  static ExitCode access(@Mixin CommandContext context) {
    AccessInfo access = context.admin().access();
    context.printer().table(AccessViews.HEADER, access.entries().stream().map(AccessViews::entry));
    if (access.error() != null) {
      context.tell("The settings files are not in effect. " + access.error());
      return ExitCode.CONFLICT;
    }
    if (access.entries().isEmpty()) {
      context.tell("Authentication is off: every client has all rights.");
    }
    return ExitCode.OK;
  }
}
