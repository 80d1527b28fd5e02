import io.varve.embedded.Options;
import io.varve.embedded.Range;
import io.varve.embedded.Varve;
import java.nio.file.Path;

public final class Readme {
  public static void main(String[] args) {
    {{readme}}
  }
}
