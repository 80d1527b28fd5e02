package io.varve.web.limits;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Notes each use of a body or a response by a thread of a pool: it might wait for a client. */
@TestComponent
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SocketUseMonitor implements Filter {
  private final Queue<String> uses = new ConcurrentLinkedQueue<>();

  /** Of threads of pools. */
  Queue<String> uses() {
    return uses;
  }

  private void note(String use) {
    if (WorkPool.isInPool()) {
      uses.add(use);
    }
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    chain.doFilter(
        new HttpServletRequestWrapper((HttpServletRequest) request) {
          @Override
          public ServletInputStream getInputStream() throws IOException {
            return new Body(super.getInputStream());
          }
        },
        new HttpServletResponseWrapper((HttpServletResponse) response) {
          @Override
          public ServletOutputStream getOutputStream() throws IOException {
            return new MonitoredOutput(super.getOutputStream());
          }

          @Override
          public void flushBuffer() throws IOException {
            note("flush");
            super.flushBuffer();
          }
        });
  }

  private final class Body extends ServletInputStream {
    private final ServletInputStream body;

    Body(ServletInputStream body) {
      this.body = body;
    }

    @Override
    public int read() throws IOException {
      note("read");
      return body.read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      note("read");
      return body.read(target, offset, length);
    }

    @Override
    public boolean isFinished() {
      return body.isFinished();
    }

    @Override
    public boolean isReady() {
      return body.isReady();
    }

    @Override
    public void setReadListener(ReadListener listener) {
      body.setReadListener(listener);
    }
  }

  private final class MonitoredOutput extends ServletOutputStream {
    private final ServletOutputStream out;

    MonitoredOutput(ServletOutputStream response) {
      this.out = response;
    }

    @Override
    public void write(int one) throws IOException {
      note("write");
      out.write(one);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      note("write");
      out.write(source, offset, length);
    }

    @Override
    public void flush() throws IOException {
      note("flush");
      out.flush();
    }

    @Override
    public boolean isReady() {
      return out.isReady();
    }

    @Override
    public void setWriteListener(WriteListener listener) {
      out.setWriteListener(listener);
    }
  }
}
