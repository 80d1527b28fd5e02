package io.varve.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.UnreliableProxy.Fault;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** One intention takes effect once, on what the user has seen. */
@VarveServer
@ContextConfiguration(initializers = {EmptyStore.class, BackedUpStore.class})
@DirtiesContext // some tests replace the store
final class ConsoleActionsIT extends ProxiedConsole {
  private static final String SUBTRACT =
      "{\"success\":[{\"add\":{\"key\":\"sum\",\"delta\":-10}}]}";

  private void composeSubtraction() {
    api.put("/v1/kv/sum", "100");
    open("#transaction");
    browser.type(SUBTRACT);
  }

  @Test
  void run_clickedTwice_commitsOnce() {
    composeSubtraction();
    for (int sum = 90; sum > 60; sum -= 10) { // a warm server responds between the two clicks
      browser.click("Run");
      browser.awaitText("\"value\": " + sum);
    }
    browser.click("Dry run");
    browser.awaitText("nothing was written");

    browser.doubleClick("Run");

    browser.awaitText("Done.");
    browser.click("Dry run");
    browser.awaitText("nothing was written");
    assertThat(value("sum")).isEqualTo("60");
  }

  @Test
  void run_throughAProxyThatDropsDelaysAndRepeats_commitsOnceForEachClick() {
    composeSubtraction();
    proxy.cause(Fault.DROP_RESPONSE, "POST /v1/txn", 3);
    browser.click("Run");
    browser.awaitText("\"value\": 90");

    int sum = 90;
    for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.HOLD))) {
      proxy.cause(fault, "POST /v1/txn", 2);
      browser.click("Run");
      sum -= 10;
      browser.awaitText("\"value\": " + sum + ",");
    }
    assertThat(value("sum")).isEqualTo("" + sum);
  }

  @Test
  void outcome_thatStaysUnknown_isCalledSo_andIsResolvedByARepetition() {
    composeSubtraction();
    proxy.cause(Fault.DROP_RESPONSE, "POST /v1/txn", Integer.MAX_VALUE);
    browser.click("Run");
    browser.awaitText("The outcome is unknown");

    proxy.heal();
    browser.click("Run");

    browser.awaitText("Done.");
    assertThat(value("sum")).isEqualTo("90");
    assertThat(browser.text()).doesNotContain("unknown");
  }

  @Test
  void saveDeleteAndUndo_whoseResponsesAreLost_areReportedAsDone() {
    api.put("/v1/kv/lost", "first");
    open("#keys?key=lost");
    loseResponseTo("PUT /v1/kv");
    save("second");
    browser.awaitText("Saved.");

    loseResponseTo("DELETE /v1/kv");
    browser.click("Delete");
    browser.write("Message", "Not needed");
    browser.answer("Delete key");
    browser.awaitText("lost was deleted.");
    loseResponseTo("POST /v1/revert");
    browser.click("Undo");
    browser.awaitText("Took back commit");

    assertThat(value("lost")).isEqualTo("second");
    assertThat(versions("lost")).isEqualTo(4);
    assertThat(api.get("/v1/history?key=lost").json().at("/versions/1/message").asString())
        .isEqualTo("Not needed");
  }

  @Test
  void checkpointHoldAndRestore_whoseResponsesAreLost_happenOnce() {
    await().atMost(ServerProcess.PATIENCE).until(() -> !rangesOfTheNewestStore().isEmpty());
    int before = list("checkpoints").size();
    open("#operate");
    loseResponseTo("POST /v1/admin/checkpoints");
    browser.click("Create checkpoint");
    browser.awaitText("Created checkpoint");
    assertThat(list("checkpoints")).hasSize(before + 1);
    proxy.cause(Fault.REPEAT_AT_ONCE, "POST /v1/admin/checkpoints", 1);
    var _ = api.put("/v1/kv/between", "the checkpoints");
    browser.click("Create checkpoint");
    browser.awaitText("-r" + api.get("/v1/kv/between").revision() + ".");
    assertThat(list("checkpoints")).hasSize(before + 2);
    loseResponseTo("POST /v1/admin/holds");
    browser.write("Label", "once\n");
    browser.awaitText("is held.");
    assertThat(list("holds")).hasSize(1);
    loseResponseTo("DELETE /v1/admin/holds");
    browser.click("Release …");
    browser.answer("Release hold");
    browser.awaitText("No holds");

    String storeId = api.put("/v1/kv/late", "after the page was read").storeId();
    browser.click("Restore to a time …");
    browser.awaitText("finished jobs may run again");
    browser.write("Store ID", storeId);
    loseResponseTo("POST /v1/admin/backups/restore");
    browser.answer("Restore");

    browser.awaitText("the store was restored: its ID is now");
    assertThat(api.get("/v1/kv/late").storeId()).isNotEqualTo(storeId);
    assertThat(value("late")).isEqualTo("after the page was read");
  }

  private JsonNode list(String kind) {
    return api.get("/v1/admin/" + kind).json().get(kind);
  }

  @Test
  void restore_acceptsTheFirstTimeThatItShows() {
    await().atMost(ServerProcess.PATIENCE).until(() -> !rangesOfTheNewestStore().isEmpty());
    JsonNode range = rangesOfTheNewestStore().get(0);
    open("#operate");
    browser.click("Restore to a time …");
    browser.write("Store ID", api.get("/v1/caller").storeId());
    browser.run(
        """
        return import('./core/format.js').then(({inputTime}) =>
          document.querySelector('[name=time]').value = inputTime('%s'))
        """
            .formatted(range.get("fromTime").asString()));

    browser.answer("Restore");

    browser.awaitText("The store was restored to revision " + range.get("fromRevision"));
  }

  private JsonNode rangesOfTheNewestStore() {
    return api.get("/v1/admin/backups")
        .json()
        .get("stores")
        .valueStream()
        .filter(store -> store.get("current").asBoolean())
        .findAny()
        .map(store -> store.get("ranges"))
        .orElseGet(MissingNode::getInstance);
  }

  private List<String> addDeadLetters(String queue, int number) {
    String letter =
        "{\"queue\":\"%s\",\"value\":\"job\",\"deadLetter\":\"Failed\\n at line 2\"}"
            .formatted(queue);
    return IntStream.range(0, number)
        .mapToObj(_ -> api.post("/v1/queues/add", letter).json().get("id"))
        .map(JsonNode::asString)
        .toList();
  }

  private int ready(String queue) {
    return api.get("/v1/queues?name=" + queue).json().at("/queues/0/ready").asInt();
  }

  @Test
  void requeue_clickedTwice_returnsOneJob_andNoRowMoves() throws IOException {
    var _ = addDeadLetters("twice", 3);
    open("#queues?queue=twice");

    browser.doubleClick("Requeue");

    browser.awaitText("Requeued 1 job.");
    browser.click("Details");
    assertThat(browser.find("[aria-label=Error]").getText()).isEqualTo("Failed\n at line 2");
    assertThat(browser.count(".dead-letters li")).isEqualTo(3);
    assertThat(ready("twice")).isOne();
    browser.review("dead-letters");
  }

  @Test
  void discard_ofALetterThatWasRequeuedMeanwhile_keepsTheJob() {
    String id = addDeadLetters("raced", 1).getFirst();
    open("#queues?queue=raced");
    browser.click("Discard …");
    api.post("/v1/queues/requeue", "{\"queue\":\"raced\",\"id\":\"" + id + "\"}");

    browser.click("Discard");

    browser.awaitText("has requeued or discarded this dead letter meanwhile");
    assertThat(ready("raced")).isOne();
  }

  @Test
  void tag_isDeletedAsChosen_andItsDialogKeepsItsInputAfterAnError() throws IOException {
    api.put("/v1/kv/app/size", "1");
    long revision = api.put("/v1/kv/elsewhere", "1").revision();
    for (String name : List.of("good", "prod")) {
      api.post(
          "/v1/tags",
          "{\"name\":\"%s\",\"prefix\":\"app/\",\"revision\":%s}".formatted(name, revision));
    }
    api.put("/v1/kv/app/size", "2");
    open("#keys?prefix=app/&travel=1");
    browser.click("Tag this state …");
    browser.write("Name", "good");
    browser.write("Message", "kept");
    browser.click("Tag");
    browser.awaitText("The tag good already names revision");
    assertThat(browser.text()).doesNotContain("--move");
    assertThat(browser.read("Message")).isEqualTo("kept");
    browser.review("dialog-error");
    browser.answer("Cancel");

    for (String name : List.of("good", "prod")) {
      browser.click(name);
      browser.awaitText("1 key changed between");
      browser.click("Delete tag …");
      browser.awaitText("Delete the tag " + name + "?");
      browser.answer(name.equals("good") ? "Cancel" : "Delete");
    }
    assertThat(api.get("/v1/tags").json().findValuesAsString("name")).containsExactly("good");
  }

  @Test
  void form_replacesTheExample_andTakesBinaryKeys() {
    open("#transaction");
    browser.click("Put");
    browser.write("Key", "base64:/wA=");
    browser.write("Value", "mine\n");

    browser.click("Run");

    browser.awaitText("Done.");
    assertThat(api.get("/v1/kv-b64/_wA").body()).isEqualTo("mine");
    assertThat(count("")).isOne();
    browser.type("{");
    browser.click("Run");
    browser.awaitText("not valid JSON");
    assertThat(browser.text()).doesNotContain("Done.");
  }

  @Test
  void contentType_thatIsNotAscii_isNamed() {
    open("#keys?create=1");
    browser.write("Key", "typed");
    browser.write("Content type", "text–plain");
    browser.click("Save");
    browser.awaitText("The content type may have only ASCII characters.");

    browser.write("Content type", "text/plain");
    browser.click("Save");

    browser.awaitText("Saved.");
    assertThat(browser.count(".notice.bad")).isZero();
  }

  @Test
  void key_isRenamedDeletedAndBroughtBack_withTheKeyboardAlone() {
    api.put("/v1/kv/typed", "value");
    open("#keys");
    browser.tabTo("typed");
    browser.press(Keys.ENTER);
    browser.tabTo("Rename …");
    browser.press(Keys.ENTER);
    browser.find("dialog");
    browser.press(Keys.END, "2", Keys.ENTER);
    browser.find("dialog table");
    browser.tabTo("Rename");
    browser.press(Keys.ENTER);
    browser.awaitText("Renamed 1 key.");
    browser.tabTo("Delete");
    browser.press(Keys.ENTER, Keys.ENTER); // the second one must not answer the dialog
    browser.find("dialog");
    browser.tabTo("Delete key");
    browser.press(Keys.ENTER);
    browser.awaitText("typed2 was deleted.");
    browser.tabTo("Undo");
    browser.press(Keys.ENTER);

    awaitValue("typed2", "value");
  }
}
