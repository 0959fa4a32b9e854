# Klubba as a container image (docs/operations/container.md).
FROM python:3.15-slim-trixie AS programs
RUN apt-get update && apt-get install -y --no-install-recommends \
    postgresql-client bubblewrap ca-certificates tzdata fontconfig \
    libreoffice-writer-nogui libreoffice-calc-nogui libreoffice-impress-nogui \
    fonts-liberation fonts-crosextra-carlito fonts-crosextra-caladea \
    fonts-dejavu-core fonts-noto-core fonts-symbola \
    tesseract-ocr tesseract-ocr-swe \
    && rm -rf /var/lib/apt/lists/*

FROM programs AS build
COPY . /source
RUN python3.15 -m venv /opt/klubba \
    && /opt/klubba/bin/pip install --no-cache-dir --no-deps --require-hashes \
        -r /source/requirements/base.txt -r /source/requirements/s3.txt \
    && /opt/klubba/bin/pip install --no-cache-dir --no-deps --require-hashes --target /tools \
        -r /source/requirements/build.txt -r /source/requirements/editor.txt \
    && PYTHONPATH=/tools /opt/klubba/bin/pip install --no-cache-dir --no-deps --no-build-isolation /source

FROM programs
RUN useradd --system --uid 900 --home-dir /var/lib/klubba --create-home klubba
COPY --from=build /opt/klubba /opt/klubba
ENV PATH=/opt/klubba/bin:/usr/bin:/bin LANG=C.UTF-8 KLUBBA_HOME=/var/lib/klubba KLUBBA_BIND=0.0.0.0
USER 900
WORKDIR /var/lib/klubba
VOLUME /var/lib/klubba
EXPOSE 8000
ENTRYPOINT ["klubba"]
CMD ["web"]
