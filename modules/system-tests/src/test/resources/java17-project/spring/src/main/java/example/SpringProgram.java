package example;

import io.varve.client.VarveClient;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Writes and reads a key through the bean of the starter. */
@SpringBootApplication
public class SpringProgram {
  public static void main(String[] arguments) {
    VarveClient varve =
        SpringApplication.run(SpringProgram.class, arguments).getBean(VarveClient.class);
    varve.put("spring", "injected");
    System.out.println("bean: " + varve.get("spring").orElseThrow().text());
  }
}
