<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom" xml:lang="sv">
  <id>{{ feed.id }}</id>
  <title>{{ feed.title }}</title>
  <updated>{{ feed.updated }}</updated>
  <author><name>{{ feed.author }}</name></author>
  <link rel="self" type="application/atom+xml" href="{{ feed.href }}"/>
  <link rel="alternate" type="text/html" hreflang="sv" href="{{ feed.page }}"/>
{% for entry in feed.entries %}
  <entry>
    <id>{{ entry.id }}</id>
    <title>{{ entry.title }}</title>
    <published>{{ entry.published }}</published>
    <updated>{{ entry.updated }}</updated>
    <link rel="alternate" type="text/html" hreflang="sv" href="{{ entry.href }}"/>
    <content type="text">{% for line in entry.lines %}{{ line }}{% if not loop.last %}&#10;{% endif %}{% endfor %}</content>
  </entry>
{% endfor %}
</feed>
